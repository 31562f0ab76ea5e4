/** A cluster member's drivers. They use only ports, so the simulator runs them unchanged. */
export { isLoopback, isWildcard, type OwnAddresses } from "./membership/address-to-record.ts";
export { backup, backupFile, type BackupSource } from "./backup.ts";
export { BlockedWrites, isHeld } from "./blocked-writes.ts";
export { damageMetrics } from "./upkeep/damage-watch.ts";
export { fencePath } from "./membership/fence.ts";
export type { Follower, FollowerParts } from "./follower.ts";
export { answerHistory } from "./history/answer-history.ts";
export { createStamp } from "./history/proposal-stamps.ts";
export { IdIssuer, type Reservations } from "./id-issuer.ts";
export { clusterLimits } from "./limits.ts";
export { isRelated, lineageWire, supersedes } from "./membership/lineage.ts";
export { loadMembership, membershipFileName, type HomeDisk } from "./membership/membership-file.ts";
export { openMember, type ClusterMember } from "./member.ts";
export { Proposals, type Answer } from "./proposals.ts";
export { BackupError, loadReplaced, restoreState, unpackState, type Replaced } from "./restore.ts";
export {
  aboutKey,
  aboutWire,
  lineageOf,
  SavedState,
  type About,
  type EntryObserver,
} from "./saved-state.ts";
export type { SpaceLimits } from "./upkeep/space-watch.ts";
export { quotaLimits, quotaOf } from "./upkeep/space-watch.ts";
export { pacingLimits } from "./upkeep/pacing.ts";
export { slowSyncLimits } from "./upkeep/slow-syncs.ts";
