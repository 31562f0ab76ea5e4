export const moveLimits = Object.freeze({
  /** One log entry copies or purges about this much; the last one also ends the write pause. */
  batchVersions: 1024,
  batchBytes: 512 * 1024,
  /** Keys and versions that the source examines for one batch. */
  batchVisitsMax: 32_768,
  /** The source pauses a range's writes to let the copy catch up, or its locks end. */
  pauseMs: 200,
  /** The pauses double up to this while the writers stay ahead. */
  pauseMsMax: 400,
  /** The time between two pauses, in which every waiting write is tried again. */
  pauseGapMs: 80,
  /** After a pause that has not freed the range's locks, its writers are left alone. */
  locksRetryMs: 1_000,
  /** A move is cancelled before it fills more of the target's quota. */
  quotaPercent: 95,
  /** A shard is measured in about this many ranges for each of keys, bytes and writes. */
  measuredParts: 64,
  measuredDirectoriesMax: 128,
  /** The balancer counts writes for this long, and rests at least as long after each look. */
  balanceSampleMs: 2_000,
  balanceRestMs: 8_000,
  /** It also rests this many times as long as the shards took to measure their keys. */
  balanceRestFactor: 50,
  /** It ignores sizes while all shards together hold less. */
  balanceBytesMin: 1024 * 1024,
  /** It leaves a range alone for this long after moving it, and a target after a failure. */
  balanceCooldownMs: 120_000,
  plannedMovesMax: 1024,
});
