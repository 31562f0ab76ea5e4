export const linkLimits = Object.freeze({
  tickMs: 100,
  /** Pause between two batches of a stream, so that a busy prefix fills them. */
  batchGapMs: 5,
  /** The pause between a passive copy's relayed batches, and between batches without changes. */
  relayGapMs: 250,
  /** Batches that a subscriber has proposed and not yet applied. */
  batchesProposedMax: 64,
  proposedBytesMax: 4 * 1024 * 1024,
  reportMs: 500,
  /** Minimum and maximum interval between acknowledgements in the log. */
  acknowledgeMsMin: 200,
  acknowledgeMsMax: 60_000,
  tidyMs: 1_000,
  reconnectMs: 500,
  /** Retry delay after a refusal that only an operator can lift. */
  refusedMs: 2_000,
  /** Timeout for a peer's first frame, and for its answer to a probe. */
  answerMsMax: 30_000,
  /** A forwarded request with all its retries; below the data API's own timeout. */
  forwardMsMax: 6_500,
  /** A forwarded bulk batch is held back for so long at most, which leaves time to write it. */
  pacedMsMax: 2_000,
  /** A shard that answers no call is probed, and is given up before etcdctl's default timeout. */
  probeMs: 1_000,
  silentMsMax: 4_000,
  retryMs: 50,
  /** A home answers a remote watch's poll after this long without events. */
  watchPollMs: 5_000,
  callsMax: 20_000,
  /** Watches hold at most this many of a stream's calls; further ones open another stream. */
  pollsPerStream: 4_096,
  /** Decoded item limits: for a non-peer's frame, a peer's frame, and a stream's open calls. */
  strangerItemsMax: 4096,
  frameItemsMax: 1024 * 1024,
  streamItemsMax: 256 * 1024,
  /** Timeout for a peer's description of a prefix that is being added. */
  describeMsMax: 3_000,
  /** `replica add` and a planned promotion wait this long for locks, or without progress. */
  adminMsMax: 30_000,
  /** A planned promotion renews its preparation this often; the leader ends a silent one. */
  prepareRenewMs: 2_000,
  prepareSilentMsMax: 10_000,
  /** The root contacts an idle shard this often. */
  shardSyncMs: 2_000,
  /** A move between shards is cancelled once it has been failing for this long. */
  moveFailingMsMax: 60_000,
  /** A shard waits this long for the root to finish a move that an operator requested. */
  moveMsMax: 24 * 3_600_000,
  /** Tables that a member keeps open for snapshots of all shards, and how long without a read. */
  snapshotStreamsMax: 8,
  snapshotIdleMsMax: 120_000,
  /** `shard balance` counts writes for at most this long. */
  sampleMsMax: 20_000,
  /** A shard has this long to count its keys. */
  measureMsMax: 50_000,
  /** For repairs: subranges per differing range, and the size at which a range is sent whole. */
  rangeParts: 16,
  leafKeysMax: 4,
  probeRangesMax: 256,
  probeBytes: 128 * 1024,
});
