import { assert } from "@pyralog/chain/base";
import { clusterFrameBytesMax } from "#ports";

const mebibyte = 1024 * 1024;

export const replicaLimits = Object.freeze({
  prefixesMax: 256,
  prefixBytesMax: 1024,
  peersMax: 32,
  /** Per shard map: shards, including the root, and assigned prefixes. */
  shardsMax: 512,
  shardPrefixesMax: 1024,
  quotaBytesDefault: 1024 * mebibyte,
  skewMsDefault: 5_000,
  evictAfterMsDefault: 24 * 3_600_000,
  evictAfterMsMin: 2_000,
  /** A cluster that leaves an active-active prefix keeps its states for this long. */
  departedMsMax: 7 * 24 * 3_600_000,
  /** The change log is trimmed above either limit; a peer further behind needs a repair. */
  logRevisionsMax: 200_000,
  logBytesMax: 64 * mebibyte,
  /** Keys that predate replication get their states in batches of this size per entry. */
  trackedKeysMax: 2048,
  trackedBytesMax: 2 * mebibyte,
  /** Keys that predate replication are added to its size in batches of this many. */
  measuredKeysMax: 4096,
  /** Keys or states of a dropped copy, and tombstones, that one entry deletes. */
  sweptKeysMax: 4096,
  /** A batch ends after the transaction that fills it. The garbage collector copies larger ones. */
  batchBytes: 32 * 1024,
  /** A larger transaction, such as the deletion of a long range, arrives in parts. */
  transactionBytesMax: 4 * mebibyte,
  /** The largest response to a forwarded request. */
  forwardedBytesMax: 15 * mebibyte,
  /** The largest response that a home keeps for a retry. */
  keptResponseBytesMax: 16 * 1024,
  /** Per peer: forwarding members, and the writes per member whose results are kept. */
  forwardSessionsMax: 64,
  forwardWindow: 65_536,
  /** Per prefix; older conflicts are dropped. */
  conflictsMax: 1_000,
  conflictBytesMax: 4096,
  setElementBytesMax: 1024,
  setBytesMax: 256 * 1024,
});

assert(
  replicaLimits.forwardedBytesMax < clusterFrameBytesMax,
  "a forwarded response fits one frame",
);
