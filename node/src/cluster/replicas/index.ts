/**
 * The replicated state of shared prefixes: their peers and homes, their keys' CRDT states, and the
 * change log that peers follow. Pure; `federation/replication` talks to the peers.
 */
export {
  assignedRanges,
  assignedTo,
  describeRange,
  isOverlapping,
  isPrefixRange,
  rangeFromSpan,
  rangeOfMove,
  rootRange,
  spanFromRange,
  withAssigned,
} from "./assignments.ts";
export type { LoggedChange, RangeSummary, ChangeLog } from "./change-log.ts";
export {
  batchWire,
  commandWire,
  copiedUsersWire,
  forwardedResultWire,
  shardCommandWire,
  writeWire,
  type Batch,
  type Change,
  type Chunk,
  type Command,
  type ForwardedResult,
  type ForwardedWrite,
  type KeyView,
  type ShardCommand,
  type Transaction,
} from "./commands.ts";
export type { Host } from "./host.ts";
export { replicaLimits } from "./limits.ts";
export {
  boundsOf,
  describePrefix,
  hasStates,
  isActiveActive,
  isHome,
  isNewerPlacement,
  linkOf,
  mirrorSourceOf,
  placementWire,
  rangeFromBounds,
  rangeOfPrefix,
  type Link,
  type Placement,
  type Replica,
} from "./replica.ts";
export { Replicas, replicasRestoredNote } from "./replicas.ts";
export {
  checkForwardable,
  comparesOf,
  isRevisionCompare,
  leasesOf,
  operationsOf,
  putsOf,
} from "./requests.ts";
export { hasSpareCopy } from "./promotion.ts";
export { lacksRevisions, recordsRevisions } from "./revisions.ts";
export type { Route, Routes } from "./routes.ts";
export {
  describeShard,
  isUserChange,
  rangeGapWire,
  revisionFloorWire,
  type RangeGap,
  type Shards,
} from "./shards.ts";
export { statusOf } from "./status.ts";
export { planTidy } from "./tidy.ts";
export { shardStateKey } from "./shard-commands.ts";
