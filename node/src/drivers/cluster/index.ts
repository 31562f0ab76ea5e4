export type { ChainLink } from "./chain-follower.ts";
export { IdGiver, type Reservations } from "./id-giver.ts";
export { BackupError, loadIdEpoch, restoreState } from "./restore.ts";
export { openMember, type ClusterMember, type MemberOptions } from "./member.ts";
export type { SpaceLimits } from "./space-watch.ts";
