/**
 * State sync: a new node fetches a snapshot of the application's state from peers instead of
 * replaying the chain, then the recent headers that evidence is verified against. The light client
 * supplies the hashes that both are checked with (CometBFT v0.38 statesync/syncer.go).
 */
export { fetchAnchor, type Anchor } from "./anchor.ts";
export {
  decodeHistory,
  encodeHistory,
  hasEvidence,
  hasNewSet,
  type HistoryBlock,
} from "./history-page.ts";
export { HistorySync, type HistoryEffect } from "./history-sync.ts";
export { stateSyncLimits } from "./limits.ts";
export type { PeerEffect, PeerInput } from "./model.ts";
export {
  SnapshotSync,
  type OfferVerdict,
  type SnapshotEffect,
  type SnapshotInput,
} from "./snapshot-sync.ts";
export { decodeFrame, encodeFrame, isStateSyncFrame, type StateSyncFrame } from "./wire.ts";
