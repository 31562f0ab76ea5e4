export const shardReadLimits = Object.freeze({
  /** A shard sends records and events in pages of about this size. */
  pageBytes: 4 * 1024 * 1024,
  /** A read waits this long for a transaction that has locked its keys. */
  reservationMsMax: 5_000,
  /** A serializable read waits this long for its shard's leader, and then reads what is there. */
  serializableMsMax: 500,
  /** A progress request waits this long for the revisions of all shards. */
  latestMsMax: 200,
  /** Revisions that a node skips on a client's word: per write, per second, and at most at once. */
  floorPerWrite: 2_048,
  floorPerSecond: 65_536,
  floorStepMax: 16_777_216,
  /** A shard keeps a watch of another shard's client for this long between two polls. */
  feedIdleMsMax: 15_000,
  /** A physical compaction asks a shard this often whether it has finished. */
  cleanPollMs: 2_000,
  /** A read starts again at most this often because its revision was compacted meanwhile. */
  restartsMax: 3,
});
