/**
 * One member of a cluster, running: carries out what Raft and the state machine ask for, through
 * the ports alone, so that the simulator runs it unchanged.
 */
export { BlockedWrites, isHeld } from "./blocked-writes.ts";
export type { Follower, FollowerParts } from "./follower.ts";
export { IdIssuer, type Reservations } from "./id-issuer.ts";
export { openMember, type ClusterMember } from "./member.ts";
export { Proposals, type Answer } from "./proposals.ts";
export { BackupError, loadIdEpoch, restoreState } from "./restore.ts";
export type { SpaceLimits } from "./space-watch.ts";
