/** The JSON of a record's proof. Each of its fields is checked, against the root or the chain. */
import { fromBigEndian } from "@pyralog/chain/base";
import type { RecordOpening } from "@pyralog/circuits/commitments";
import type { Result } from "#text";
import { usage } from "#context";
import { bytesAt } from "#data";
import { fieldsOf, isObject } from "#files";
import {
  claimFrom,
  claimJson,
  claimNames,
  countAt,
  hexAt,
  hexOf,
  textOrBase64,
  type Claim,
} from "./claim.ts";

export type RecordProof = Claim & RecordOpening;

const format = "pyralog.record-proof.v1";
const recordNames = ["key", "keyBase64", "value", "valueBase64"];
const names = ["format", ...recordNames, ...claimNames, "index", "salt", "path"];

export function proofJson(proof: RecordProof): Result["json"] {
  return {
    format,
    ...textOrBase64("key", proof.key),
    ...textOrBase64("value", proof.value),
    ...claimJson(proof),
    index: proof.index,
    salt: hexOf(proof.salt),
    path: proof.path.map(hexOf),
  };
}

/** Checks only the format. @throws CommandError `USAGE` */
export function proofFrom(json: unknown, place: string): RecordProof {
  if (!isObject(json) || json["format"] !== format) {
    throw usage(`${place} is not a proof of format ${format}, as \`pyralog rollup prove\` writes`);
  }
  const fields = fieldsOf(json, { place, names });
  const source = { fields, place };
  const { path } = fields;
  if (!Array.isArray(path)) throw usage(`${place}: path must be a list`);
  const nodeFrom = (node: unknown): bigint =>
    fromBigEndian(hexAt({ fields: { path: node }, place }, "path"));
  return {
    ...claimFrom(source),
    key: bytesAt(fields, { name: "key", place }),
    value: bytesAt(fields, { name: "value", place }),
    index: countAt(source, "index"),
    salt: fromBigEndian(hexAt(source, "salt")),
    path: path.map(nodeFrom),
  };
}
