/** Finds the rows of an encoded SqlResponse. Decoding millions at once would stall the thread. */
import { etcd, Reader } from "@pyralog/chain/codec";
import { bufferOf } from "../fields.ts";
import type { Result } from "./rows.ts";

const rowTag = 18;
const rowsPerStep = 10_000;

export function* indexRows(response: Uint8Array): Generator<undefined, Result> {
  const bytes = bufferOf(response);
  const reader = new Reader(bytes);
  const starts: number[] = [];
  const others: Uint8Array[] = [];
  while (!reader.atEnd) {
    const [start, tag] = [reader.position, reader.tag()];
    reader.skip(tag & 7);
    if (tag !== rowTag) others.push(bytes.subarray(start, reader.position));
    else if (starts.push(start + 1) % rowsPerStep === 0) yield;
  }
  const at = (index: number): string => {
    const row = new Reader(bytes.subarray(starts[index]));
    const [length, start] = [row.length(), (starts[index] ?? 0) + row.position];
    return bytes.toString("utf8", start, start + length);
  };
  const { columns, warnings } = etcd.sqlResponseWire.decode(Buffer.concat(others));
  const rows = { length: starts.length, at };
  return { columns, warnings, rows, bytes: bytes.length + 8 * starts.length };
}
