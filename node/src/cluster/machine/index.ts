/**
 * The replicated state machine of a cluster: applies committed entries to the store, the users and
 * the locks of cross-cluster transactions. A driver feeds it the log and saves its changes; after
 * each checkpoint the table is a whole snapshot.
 */
export type {
  ClusterBackend,
  ClusterHeader,
  ClusterStatus,
  MemberChange,
  MembersChanged,
  PartitionControl,
} from "./backend.ts";
export { bulkLimits } from "#cluster/shards";
export { checkBulkBatch } from "./bulk-writes.ts";
export { restoredNote } from "./cross-cluster/backlog.ts";
export { deliveryHeights } from "./cross-cluster/check-price.ts";
export { checkPartRequest, type Evaluation } from "./cross-cluster/check-part.ts";
export type { CrossClusterState } from "./cross-cluster/cross-cluster-state.ts";
export {
  lockedKeys,
  lockedRanges,
  type DoubtReason,
  type InDoubt,
} from "./cross-cluster/in-doubt.ts";
export { decision, stage, type PreparedPart } from "./cross-cluster/prepared-part.ts";
export { heldRanges } from "./cross-cluster/written-ranges.ts";
export { featureMetrics, raiseLevelRequest } from "./features.ts";
export { KeyValueMachine } from "./machine.ts";
export { clusterIdOf, memberIdOf, Members, peerFromUrl, peerUrl } from "./members.ts";
export { reservedIdsFromEntry, reservedIdsKey } from "./reserved-ids.ts";
