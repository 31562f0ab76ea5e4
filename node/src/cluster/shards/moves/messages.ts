/** What the two shards of a move store, put into their logs and send to each other. */
import { equalBytes } from "@pyralog/chain/base";
import {
  bool,
  bytes,
  embedded,
  etcd,
  message,
  optional,
  repeated,
  safeUint64,
  strings,
  uint32,
  type MessageValue,
} from "@pyralog/chain/codec";
import { leaseRecordWire } from "../leases/messages.ts";
import { logPieceWire, logPositionWire } from "#cluster/history";
import { rangeGapWire, revisionFloorWire } from "#cluster/replicas";

/**
 * The next version to copy. The versions from before the move come first, in the order of their
 * keys. The later ones follow in the order of their revisions, with an empty `key`.
 */
export const cursorWire = message("pyralog.cluster.MoveCursor", {
  isCatchingUp: bool(1),
  key: bytes(2),
  main: safeUint64(3),
  sub: uint32(4),
  /** The copied part of each history log. */
  logs: repeated(5, logPositionWire),
});
export type Cursor = MessageValue<typeof cursorWire>;

export function isSameCursor(one: Cursor, other: Cursor): boolean {
  return equalBytes(cursorWire.encode(one), cursorWire.encode(other));
}

/** The limits of the source's history, which the target adopts. */
const historyWire = message("pyralog.cluster.MovedHistory", {
  revision: safeUint64(1),
  compactRevision: safeUint64(2),
  ownUntil: safeUint64(3),
  /** Left by earlier moves that did not keep the history. */
  floors: repeated(4, revisionFloorWire),
  ownBorders: strings(5),
  gaps: repeated(6, rangeGapWire),
});
export type MovedHistory = MessageValue<typeof historyWire>;

export const versionBatchWire = message("pyralog.cluster.MovedVersions", {
  from: embedded(1, cursorWire),
  next: embedded(2, cursorWire),
  /** Each is an encoded `KeyValue`. */
  versions: repeated(
    3,
    message("pyralog.cluster.MovedVersion", { sub: uint32(1), record: bytes(2) }),
  ),
  history: embedded(4, historyWire),
  /** The keys that the source has in the range. */
  keys: safeUint64(5),
  /** Whether the source had no further version. */
  isCaughtUp: bool(6),
  /** Whether it has also released the range, so that it never will. */
  isLast: bool(7),
  /** The keys' leases, of which the target gets copies before it applies the batch. */
  leases: repeated(20, leaseRecordWire),
  /** In the last batch: the marks of the source's bulk clients. */
  bulkMarks: bytes(21),
  logs: repeated(22, logPieceWire),
});
export type VersionBatch = MessageValue<typeof versionBatchWire>;

export const moveCommandWire = message("pyralog.cluster.MoveCommand", {
  /** The move that all fields but `purge` are about. */
  number: safeUint64(1),
  /** On the target. */
  copy: optional(2, versionBatchWire),
  /** On the source: stops serving the range. If it has locked keys, `pause` applies instead. */
  release: bool(3),
  pause: bool(4),
  resume: bool(5),
  /** On any other shard: the target serves the range. */
  arrived: bool(6),
  /** Removes the next versions of a range that this shard does not own. */
  purge: bool(7),
  /** On either: serves what it has, since the other is lost. */
  takeOver: bool(8),
});
export type MoveCommand = MessageValue<typeof moveCommandWire>;

/** This shard's part in the move that its map names. */
export const transferWire = message("pyralog.cluster.MoveTransfer", {
  number: safeUint64(1),
  span: embedded(2, etcd.keySpanWire),
  isSource: bool(3),
  /** On the source: the last version of the pass by keys, and the compaction that it observes. */
  baseRevision: safeUint64(4),
  compactRevision: safeUint64(5),
  /** On the target: what it has copied, and the source's state at the time. */
  cursor: embedded(6, cursorWire),
  history: embedded(7, historyWire),
  keys: safeUint64(8),
  bytes: safeUint64(9),
  isServed: bool(10),
});
export type Transfer = MessageValue<typeof transferWire>;

export const movesStateWire = message("pyralog.cluster.MovesState", {
  transfer: optional(1, transferWire),
  /** Ranges of other shards whose versions are yet to be removed. */
  purges: repeated(2, etcd.keySpanWire),
});
export type MovesState = MessageValue<typeof movesStateWire>;
