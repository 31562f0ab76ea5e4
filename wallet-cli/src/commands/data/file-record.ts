/** What both file formats share: the record type, its limits, and how bytes are encoded. */
import { usage } from "@pyralog/sdk/context";
import type { FileRecord } from "@pyralog/sdk/data";

export type Format = "jsonl" | "csv";

/** etcd's request size limit, which no record can exceed. */
const recordBytesMax = 1_572_864;

/** The largest record, with every byte escaped as `\u0000`. */
export const lineLengthMax = 6 * recordBytesMax + 1024;
const scratch = Buffer.alloc(16 * 1024);

/** @throws CommandError `USAGE` */
export function formatFrom(text: string | undefined): Format | undefined {
  if (text === undefined || text === "jsonl" || text === "csv") return text;
  throw usage(`--format ${text.slice(0, 40)} is unknown; write jsonl or csv`);
}

/** `name` names the file. @throws CommandError `USAGE` */
export function assertStorable({ key, value, line }: FileRecord, name: string): void {
  if (key.length === 0) throw usage(`${name}, line ${line}: the key is empty`);
  if (key.length + value.length <= recordBytesMax) return;
  const size = `${key.length + value.length} bytes, and the limit is ${recordBytesMax}`;
  throw usage(`${name}, line ${line}: the record has ${size}`);
}

/** The UTF-8 bytes of a well-formed text, in Latin-1. */
export function latin1FromText(text: string): string {
  if (Buffer.byteLength(text) === text.length) return text;
  if (3 * text.length > scratch.length) return Buffer.from(text).toString("latin1");
  return scratch.toString("latin1", 0, scratch.write(text));
}

/** Returns undefined unless the text is base64 with padding. */
export function latin1FromBase64(text: string): string | undefined {
  const bytes = text.length > scratch.length ? Buffer.alloc(text.length) : scratch;
  const length = bytes.write(text, "base64");
  const isExact = bytes.toString("base64", 0, length) === text;
  return isExact ? bytes.toString("latin1", 0, length) : undefined;
}
