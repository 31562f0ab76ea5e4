import { assert } from "#base";

export const stateSyncLimits = Object.freeze({
  /** Snapshots in one peer's list. */
  snapshotsListedMax: 4,
  /** Requests in a row that a peer may leave unanswered before it is dropped. */
  strikesMax: 3,
  chunkFetchersMax: 16,
  /** A page of history ends at either limit. */
  historyHeadersMax: 256,
  historyBytesMax: 1024 * 1024,
  /** With the last header's validators and evidence. */
  historyPageBytesMax: 4 * 1024 * 1024,
  /** Requests that wait to be served, of one peer and of all. */
  peerRequestsMax: 32,
  requestsMax: 256,
  /** What a node serves to all peers together. */
  servedBytesPerSecond: 32 * 1024 * 1024,
});

assert(
  stateSyncLimits.chunkFetchersMax < stateSyncLimits.peerRequestsMax,
  "a peer answers all that is requested at once",
);
