import { base64FromBytes, bytesFromHex, fromBigEndian, hexFromBytes } from "@pyralog/chain/base";
import type { Scope } from "@pyralog/circuits/commitments";
import { bytesFromField } from "@pyralog/circuits/notes";
import type { Result } from "#text";
import { usage } from "#context";
import { bytesAt, bytesJson } from "#data";
import type { Fields } from "#files";

export interface Claim extends Scope {
  readonly rollupId: bigint;
  /** The address of the account that committed. */
  readonly owner: string;
  readonly root: bigint;
}

export interface Source {
  readonly fields: Fields;
  readonly place: string;
}

export const claimNames = [
  "rollupId",
  "owner",
  "root",
  "prefix",
  "prefixBase64",
  "revision",
  "count",
];

/** JSON may spell a byte with six characters; longer texts could exceed the limit for files. */
const textBytesMax = 256 * 1024;

export function claimJson(claim: Claim): Result["json"] {
  const { rollupId, owner, root, prefix, revision, count } = claim;
  return {
    rollupId: String(rollupId),
    owner,
    root: hexOf(root),
    ...textOrBase64("prefix", prefix),
    revision: String(revision),
    count,
  };
}

/** @throws CommandError `USAGE` */
export function claimFrom(source: Source): Claim {
  const { fields, place } = source;
  return {
    rollupId: positiveAt(source, "rollupId"),
    owner: textAt(source, "owner"),
    root: fromBigEndian(hexAt(source, "root")),
    prefix: bytesAt(fields, { name: "prefix", place }),
    revision: positiveAt(source, "revision"),
    count: countAt(source, "count"),
  };
}

export function hexOf(element: bigint): string {
  return hexFromBytes(bytesFromField(element));
}

export function textOrBase64(name: string, bytes: Uint8Array): Readonly<Record<string, string>> {
  if (bytes.length <= textBytesMax) return bytesJson(name, bytes);
  return { [`${name}Base64`]: base64FromBytes(bytes) };
}

export function textAt({ fields, place }: Source, name: string): string {
  const text = fields[name];
  if (typeof text === "string") return text;
  throw usage(`${place}: ${name} must be a text in quotes`);
}

export function hexAt(source: Source, name: string): Uint8Array {
  const text = textAt(source, name);
  if (/^[0-9a-f]{64}$/i.test(text)) return bytesFromHex(text.toLowerCase());
  throw usage(`${source.place}: ${name} must be 64 hexadecimal digits`);
}

export function countAt({ fields, place }: Source, name: string): number {
  const count = fields[name];
  if (typeof count === "number" && Number.isSafeInteger(count) && count >= 0) return count;
  throw usage(`${place}: ${name} must be a whole number`);
}

function positiveAt(source: Source, name: string): bigint {
  const text = textAt(source, name);
  if (/^[1-9]\d{0,17}$/.test(text)) return BigInt(text);
  throw usage(`${source.place}: ${name} must be a number above 0 in quotes, such as "42"`);
}
