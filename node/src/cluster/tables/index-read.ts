/** Reads an index in pages. A page needs no state but its cursor, so any member can serve it. */
import { bytesFromLatin1, latin1FromBytes } from "@pyralog/chain/base";
import {
  bool,
  bytes,
  etcd,
  message,
  safeUint64,
  string,
  Writer,
  type MessageValue,
} from "@pyralog/chain/codec";
import { RecordFields, tableLimits } from "#cluster/columns";
import { isInside, keyRange, spanOf, type Versions } from "#cluster/mvcc";
import type { EntryStore } from "./entry-store.ts";
import { partsOf, shortened, sortKeyOf, stampOf, type IndexedColumn } from "./index-entries.ts";

/** It names the index by what it holds, so a shard with an older definition cannot mistake it. */
export const indexReadWire = message("pyralog.cluster.IndexRead", {
  prefix: bytes(1),
  column: string(2),
  type: string(3),
  /** From `boundsOf`; a later page starts at the `next` of the one before. */
  from: bytes(4),
  to: bytes(5),
  /** Only records of this range are wanted. */
  key: bytes(6),
  rangeEnd: bytes(7),
  revision: safeUint64(8),
});
export type IndexRead = MessageValue<typeof indexReadWire>;

export const indexPageWire = message("pyralog.cluster.IndexPage", {
  /** False if the index is missing, or is being built. */
  isUsable: bool(1),
  /** An encoded RangeResponse with records only. */
  records: bytes(2),
  /** Empty after the last page. */
  next: bytes(3),
});
export type IndexPage = MessageValue<typeof indexPageWire>;

export interface Bound {
  readonly sortKey: string;
  readonly isInclusive: boolean;
}

/** Field 2 of a RangeResponse. */
const recordTag = 0x12;
const pageMisses = 64;

/** The entries between two bounds. No sort key starts with the byte 0xff. */
export function boundsOf(bounds: {
  readonly lower?: Bound | undefined;
  readonly upper?: Bound | undefined;
}): Pick<IndexRead, "from" | "to"> {
  const { lower, upper } = bounds;
  const from = lower === undefined ? "" : shortened(lower.sortKey) + (isOpen(lower) ? "\x01" : "");
  const to =
    upper === undefined ? "\xff" : shortened(upper.sortKey) + (isOpen(upper) ? "\0" : "\x01");
  return { from: bytesFromLatin1(from), to: bytesFromLatin1(to) };
}

/** The entries of a text as long as an index keeps may stand for longer ones. */
function isOpen({ sortKey, isInclusive }: Bound): boolean {
  return !isInclusive && sortKey.length < tableLimits.indexedBytesMax;
}

interface Source {
  readonly index: IndexedColumn;
  readonly entries: EntryStore;
  readonly versions: Versions;
}

/** Records come in the order of their values, then of their keys, each once. */
export function readPage(source: Source, read: IndexRead): IndexPage {
  const { index, entries, versions } = source;
  const { head } = index;
  const bounds = { from: head + latin1FromBytes(read.from), to: head + latin1FromBytes(read.to) };
  const range = keyRange(read.key, read.rangeEnd);
  const writer = new Writer();
  const missesMax = versions.cache.misses + pageMisses;
  let [count, next] = [0, ""];
  for (const entry of entries.within(bounds)) {
    const isFull = count++ === tableLimits.batchKeysMax || versions.cache.misses >= missesMax;
    if (isFull || writer.position >= tableLimits.batchBytesMax) {
      next = entry[0].slice(head.length);
      break;
    }
    const parts = partsOf(index, entry);
    if (!isInside(range, parts.key)) continue;
    const record = recordOf(source, { ...parts, revision: read.revision });
    if (record === undefined) continue;
    writer.uint32(recordTag);
    writer.bytes(record);
  }
  return { isUsable: true, records: writer.finish(), next: bytesFromLatin1(next) };
}

const fields = new RecordFields();

/** The encoded record at the revision, if it had the entry's value then. */
function recordOf(
  { index, versions }: Source,
  entry: { sortKey: string; key: string; stamp: string; revision: number },
): Uint8Array | undefined {
  const row = versions.history(entry.key)?.rowBefore({ main: entry.revision + 1, sub: 0 });
  if (row === undefined || stampOf(row) > entry.stamp) return undefined;
  const encoded = versions.encoded(row);
  if (stampOf(row) === entry.stamp) return encoded;
  fields.read(spanOf(etcd.keyValueWire.decode(encoded).value));
  const sortKey = sortKeyOf(index, fields);
  return sortKey !== undefined && shortened(sortKey) === entry.sortKey ? encoded : undefined;
}
