/** What both file formats share: a record, its limits, and the spelling of its bytes. */
import { usage } from "../command-error.ts";

export interface Pair {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

export interface FileRecord extends Pair {
  /** Where it begins in its file, counted from 1. */
  readonly line: number;
}

export type Format = "jsonl" | "csv";

/** etcd's limit for a request, which no record can pass. */
const recordBytesMax = 1_572_864;
/** The largest record, with every byte escaped as `\u0000`. */
export const lineLengthMax = 6 * recordBytesMax + 1024;

/** @throws CommandError `USAGE` */
export function formatFrom(text: string | undefined): Format | undefined {
  if (text === undefined || text === "jsonl" || text === "csv") return text;
  throw usage(`--format ${text.slice(0, 40)} is unknown; write jsonl or csv`);
}

/** `place` names the line. @throws CommandError `USAGE` */
export function assertStorable({ key, value }: Pair, place: string): void {
  if (key.length === 0) throw usage(`${place}: the key is empty`);
  const bytes = key.length + value.length;
  if (bytes <= recordBytesMax) return;
  throw usage(`${place}: the record has ${bytes} bytes, and the limit is ${recordBytesMax}`);
}

/** `place` names the field. @throws CommandError `USAGE` */
export function bytesFromBase64Field(text: string, place: string): Uint8Array {
  const bytes = Buffer.from(text, "base64");
  if (bytes.toString("base64") === text) return bytes;
  throw usage(`${place} is not base64 with padding`);
}
