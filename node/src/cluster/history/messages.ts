/** What a log stores, and what a move carries of it. */
import {
  bool,
  bytes,
  byteStrings,
  embedded,
  message,
  optional,
  repeated,
  safeUint64,
  string,
  type MessageValue,
} from "@pyralog/chain/codec";

const storedEntryWire = message("pyralog.cluster.StoredHistoryEntry", {
  /** An encoded `HistoryEntry`. */
  leaf: bytes(1),
  /** The salt and the value; empty if they are erased, or are an entry of their own. */
  opening: bytes(2),
  isLarge: bool(3),
  /** No entry up to this one has a higher revision. */
  reach: safeUint64(4),
});
export type StoredEntry = MessageValue<typeof storedEntryWire>;

export const blockWire = message("pyralog.cluster.HistoryBlock", {
  entries: repeated(1, storedEntryWire),
});

/** The part of a log's state that does not follow from its entries. */
const logStateWire = message("pyralog.cluster.HistoryLogState", {
  prefix: bytes(1),
  nonce: bytes(2),
  /** Replaced with each salt. */
  secret: bytes(3),
  /** Of the last entry. */
  timeMs: safeUint64(4),
  /** While the records from before the log are added: the next key. */
  importing: optional(5, message("pyralog.cluster.HistoryImport", { key: string(1) })),
  /** For each unfinished erasure, the name in the key index at which it goes on. */
  erasures: repeated(
    6,
    message("pyralog.cluster.HistoryErasing", { key: string(1), from: string(2) }),
  ),
});
export type LogState = MessageValue<typeof logStateWire>;

export const savedLogWire = message("pyralog.cluster.SavedHistoryLog", {
  state: embedded(1, logStateWire),
  /** Begins the log's table keys. A log that returns to a shard gets another one. */
  home: string(2),
  size: safeUint64(3),
  peaks: byteStrings(4),
  bytes: safeUint64(5),
  /** A move is copying it here, so it follows no writes yet. */
  isArriving: bool(6),
  /** Set by a snapshot of all shards, whose records lack the changes above this revision. */
  revertedTo: safeUint64(7),
});
export type SavedLog = MessageValue<typeof savedLogWire>;

export const logPositionWire = message("pyralog.cluster.HistoryPosition", {
  prefix: string(1),
  size: safeUint64(2),
  /** If the source has more entries: the revision that the copy has reached. Otherwise zero. */
  behindAt: safeUint64(3),
});
export type LogPosition = MessageValue<typeof logPositionWire>;

export const logPieceWire = message("pyralog.cluster.HistoryPiece", {
  state: embedded(1, logStateWire),
  entries: repeated(2, storedEntryWire),
});
export type LogPiece = MessageValue<typeof logPieceWire>;
