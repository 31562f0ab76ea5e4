/** Reads a store's versions in the order of their revisions. Versions may be written meanwhile. */
import { KeyHistory, type Version } from "../key-history.ts";
import { nameFromSpan } from "../key-range.ts";
import { StoredRecord } from "../stored-record.ts";
import { versionKeyBytes } from "../table-keys.ts";
import { comparePlaces, offsetFrom, type Place, type Row } from "../version-records.ts";
import type { VersionStorage } from "../version-storage.ts";

type Versions = Generator<Version, undefined>;

/** The revision must not be compacted. */
export function versionsSince(storage: VersionStorage, from: Place): Versions {
  const timely = timelySince(storage, from);
  return storage.late.isEmpty ? timely : merged(timely, lateSince(storage, from));
}

/** @yields the late versions that arrived with that revision, which is still open */
export function* lateArrivals({ blocks, index }: VersionStorage, revision: number): Versions {
  for (const block of blocks.lateSince(revision)) {
    for (const record = new StoredRecord(block.bytes); record.next();) {
      const history = new KeyHistory(index.keys, { key: nameFromSpan(record.key) });
      yield history.versionOf(rowOf(record, block));
    }
  }
}

function* timelySince({ blocks, index }: VersionStorage, from: Place): Versions {
  let next = from;
  for (let block = blocks.blockAt(next); block !== undefined;) {
    const { changes } = index.keys;
    const record = new StoredRecord(block.bytes, offsetFrom(block.bytes, next));
    while (record.next()) {
      next = { main: record.main, sub: record.sub + 1 };
      const key = nameFromSpan(record.key);
      yield new KeyHistory(index.keys, { key }).versionOf(rowOf(record, block));
    }
    // The block may have grown meanwhile.
    block = changes === index.keys.changes ? blocks.blockAfter(block) : blocks.blockAt(next);
  }
}

function* lateSince({ late, blocks, index }: VersionStorage, from: Place): Versions {
  for (let row = late.after({ main: from.main, sub: from.sub - 1 }); row; row = late.after(row)) {
    yield new KeyHistory(index.keys, { key: blocks.keyOf(row) }).versionOf(row);
  }
}

function* merged(one: Versions, other: Versions): Versions {
  let [left, right] = [one.next().value, other.next().value];
  while (left !== undefined || right !== undefined) {
    if (left !== undefined && (right === undefined || comparePlaces(left, right) <= 0)) {
      yield left;
      left = one.next().value;
    } else if (right !== undefined) {
      yield right;
      right = other.next().value;
    }
  }
}

function rowOf(record: StoredRecord, block: Place): Row {
  return {
    main: record.main,
    sub: record.sub,
    blockMain: block.main,
    blockSub: block.sub,
    bytes: record.length + versionKeyBytes,
    count: record.version,
    created: record.createRevision,
    isDeletion: record.version === 0,
  };
}
