export const sharedLeaseLimits = Object.freeze({
  /** Leases in one log entry or call. */
  batchMax: 4_096,
  /** A revocation with more keys on a shard locks ranges instead. */
  lockedKeysMax: 1_024,
  /** One page of a shard's list of leases, or of a lease's keys. */
  pageLeasesMax: 131_072,
  pageKeysMax: 8_192,
  pageBytesMax: 1024 * 1024,
  /** Homes of other shards' leases that a node remembers. */
  homesCachedMax: 65_536,
  /** Expired leases that a shard revokes at once, and its pause after a failure. */
  revocationsMax: 256,
  revocationRetryMs: 1_000,
  /** A shard compares its copies with their homes this often, which matters after a restore. */
  auditMs: 10_000,
  /** A shard that is asked only in passing, as for a token, gets this long to answer. */
  askMsMax: 1_500,
});
