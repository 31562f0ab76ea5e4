/** The API's limits, besides those on a single request (`requestLimits`). */
import { assert } from "@pyralog/chain/base";
import { bulkLimits } from "#cluster/machine";
import { requestLimits } from "#cluster/mvcc";
import { grpcLimits } from "#api/grpc";
import { http2Limits } from "#api/http2";

export const etcdLimits = {
  grpc: grpcLimits,
  http2: http2Limits,
  requestFrameBytes: 64,
  /** Larger than the request limit, so that an oversized request gets etcd's own error. */
  messageBytesMax: requestLimits.requestBytesMax + 512 * 1024,
  /** One request of the JSON gateway. Base64 takes a third more than the bytes that it holds. */
  json: { bytesMax: 4 * 1024 * 1024, depthMax: 90, valuesMax: 65_536 },
  /** The request timeout, as when the cluster has no leader. */
  requestMsMax: 7000,
  /** The leader check interval, and the misses in a row that end streams requiring a leader. */
  leaderLookMs: 1000,
  leaderLooksMissedMax: 3,
  watchesPerStreamMax: 10_000,
  /** Totals for all streams of a node: watches, and bytes of their keys and range ends. */
  watchesMax: 100_000,
  watchKeyBytesMax: 16 * 1024 * 1024,
  /** Control responses queued on a watch stream before reading its requests pauses. */
  watchControlsMax: 16,
  /** Events read at once for one watch; a single revision may be more. */
  watchBatchBytes: 1024 * 1024,
  /** The interval of progress notifications, for watches that ask for them. */
  watchProgressMs: 600_000,
  /** Keys cleaned per event loop turn while a client waits for a compaction. */
  keysCleanedPerTurn: 1000,
  /** Renewals of one keep-alive stream that run at once, on shards. */
  renewalsMax: 1024,
  /** Messages of one bulk stream that wait for their answer, and their bytes. */
  bulkBatchesMax: 256,
  bulkBytesMax: 4 * 1024 * 1024,
  /** Decoded bytes of all bulk streams. Beyond it each stream takes one message at a time. */
  bulkBytesAheadMax: 64 * 1024 * 1024,
  bulk: bulkLimits,
  /** Passwords that are being checked or hashed, or wait for it. */
  passwordsWaitingMax: 256,
  /** Out of Node's four pool threads, which also sync the log. */
  passwordThreadsMax: 2,
} as const;

assert(
  etcdLimits.watchesPerStreamMax < etcdLimits.watchesMax,
  "one stream leaves watches to others",
);
assert(etcdLimits.messageBytesMax < etcdLimits.watchKeyBytesMax, "any key can be watched");
assert(
  etcdLimits.messageBytesMax > requestLimits.requestBytesMax + etcdLimits.requestFrameBytes,
  "a request that is too large arrives, to be refused in etcd's words",
);
