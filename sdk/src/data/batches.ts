import { latin1FromBytes } from "@pyralog/chain/base";
import type { FileRecord } from "./file-record.ts";

/** A node processes up to 4 MiB of one stream at a time. */
const roundLimits = { recordsMax: 16_384, bytesMax: 4 * 1024 * 1024 } as const;
/** Leaves room below the 1.5 MiB of a request. */
const batchBytesMax = 1024 * 1024;
/** Maximum encoding overhead of one record in a request. */
const framingBytes = 24;
/** Field number and wire type, as `etcd.bulkBatchWire` and `etcd.bulkPutWire` have them. */
const tags = { put: 26, key: 10, value: 18 } as const;

function bytesOf({ key, value }: FileRecord): number {
  return key.length + value.length + framingBytes;
}

/** @yields consecutive records, as many as are sent before an acknowledgement is awaited */
export async function* roundsOf(
  groups: AsyncIterable<readonly FileRecord[]>,
): AsyncGenerator<readonly FileRecord[]> {
  let round: FileRecord[] = [];
  let bytes = 0;
  for await (const records of groups) {
    for (const record of records) {
      round.push(record);
      bytes += bytesOf(record);
      if (round.length < roundLimits.recordsMax && bytes < roundLimits.bytesMax) continue;
      yield round;
      [round, bytes] = [[], 0];
    }
  }
  if (round.length > 0) yield round;
}

/** Whether over a quarter of the keys sort before the previous one. In a random order, half do. */
export function isScattered(records: readonly FileRecord[]): boolean {
  const descents = records.filter(({ key }, at) => key < (records[at - 1]?.key ?? "")).length;
  return descents > records.length / 4;
}

/** Each batch lies in one partition of one shard. Of records with one key, only the last stays. */
export function batchesOf(
  records: readonly FileRecord[],
  limits: {
    readonly borders: readonly Uint8Array[];
    readonly putsMax: number;
    readonly shardOf?: (key: string) => number;
  },
): readonly (readonly FileRecord[])[] {
  const borders = limits.borders.map(latin1FromBytes);
  const batches: FileRecord[][] = [];
  const open = new Map<number, { readonly records: FileRecord[]; bytes: number }>();
  for (const record of lastOfEachKey(records)) {
    const shard = limits.shardOf?.(record.key) ?? 0;
    const place = shard * (borders.length + 1) + borders.findLastIndex((key) => key <= record.key);
    let batch = open.get(place);
    if (
      batch === undefined ||
      batch.records.length === limits.putsMax ||
      batch.bytes + bytesOf(record) > batchBytesMax
    ) {
      batch = { records: [], bytes: 0 };
      open.set(place, batch);
      batches.push(batch.records);
    }
    batch.records.push(record);
    batch.bytes += bytesOf(record);
  }
  return batches;
}

function lastOfEachKey(records: readonly FileRecord[]): readonly FileRecord[] {
  // An export is sorted, so it repeats no key.
  if (records.every(({ key }, at) => at === 0 || (records[at - 1]?.key ?? "") < key))
    return records;
  const latest = new Map<string, FileRecord>();
  for (const record of records) latest.set(record.key, record);
  return [...latest.values()];
}

/** The field `puts` of `etcd.bulkBatchWire`, written without a byte array for each record. */
export function encodePuts(records: readonly FileRecord[]): Uint8Array {
  const bytes = Buffer.allocUnsafe(records.reduce((sum, record) => sum + bytesOf(record), 0));
  let at = 0;
  const begin = (tag: number, length: number): void => {
    bytes[at++] = tag;
    let rest = length;
    for (; rest >= 0x80; rest >>>= 7) bytes[at++] = (rest & 0x7f) | 0x80;
    bytes[at++] = rest;
  };
  const write = (tag: number, text: string): void => {
    if (text === "") return;
    begin(tag, text.length);
    at += bytes.write(text, at, text.length, "latin1");
  };
  for (const { key, value } of records) {
    begin(tags.put, fieldBytes(key) + fieldBytes(value));
    write(tags.key, key);
    write(tags.value, value);
  }
  return bytes.subarray(0, at);
}

/** A tag, a length of seven bits a byte, and the content. An empty field is left out. */
function fieldBytes({ length }: string): number {
  return length === 0 ? 0 : 1 + Math.ceil((32 - Math.clz32(length)) / 7) + length;
}
