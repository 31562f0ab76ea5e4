export const historyLimits = {
  /** On one shard. */
  logsMax: 256,
  prefixBytesMax: 1024,
  /** One page of a read, and one batch of an import, an erasure or a move. */
  pageEntriesMax: 256,
  pageBytesMax: 256 * 1024,
  /**
   * Logged keys that one request may delete, and so that one lease may have. Their entries stay in
   * memory until the deletion ends.
   */
  deletedKeysMax: 200_000,
  /** Unfinished erasures of one log. */
  erasuresMax: 64,
} as const;
