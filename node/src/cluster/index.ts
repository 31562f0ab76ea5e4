/**
 * The key-value machine of a cluster: what etcd 3.6 does with a committed request, without its
 * disk, wire and clock. A driver feeds it the log and saves its changes; an API asks and watches.
 * After each checkpoint the table is a whole snapshot: its scan is what another member loads.
 */
export type { Across } from "./across/across.ts";
export { restoredNote } from "./across/backlog.ts";
export { lockedKeys, type DoubtReason, type InDoubt } from "./across/in-doubt.ts";
export type { PartRefusal } from "./across/judge-part.ts";
export { decision, type PreparedPart } from "./across/prepared-part.ts";
export { alarmType, isGrowing, type Alarms } from "./alarms.ts";
export { nobody, type Identity } from "./auth/access.ts";
export type { Auth } from "./auth/auth.ts";
export { tokenLimits } from "./auth/tokens.ts";
export { bulkLimits, checkBulkBatch } from "./bulk-writes.ts";
export type {
  ClusterBackend,
  ClusterHeader,
  ClusterStatus,
  MemberChange,
  MembersChanged,
  PartitionControl,
} from "./backend.ts";
export {
  checkDeleteRangeRequest,
  checkName,
  checkProposal,
  checkPutRequest,
  checkRangeRequest,
  checkRequestBytes,
  checkTxnRequest,
  checkWatchRequest,
  requestLimits,
} from "./check-request.ts";
export { ClusterError, clusterErrorCodes, type ClusterErrorCode } from "./errors.ts";
export type { KvHash } from "./hash-versions.ts";
export { LeaseClock, type Renewal } from "./lease-clock.ts";
export type { Lease, Lessor } from "./lessor.ts";
export { decodeLogEntry } from "./log-entry.ts";
export { KeyValueMachine, type Changes, type MachineOptions } from "./machine.ts";
export type { MachineStore } from "./machine-store.ts";
export {
  clusterIdOf,
  memberIdOf,
  Members,
  peerFromUrl,
  peerUrl,
  type PeerAddressed,
} from "./members.ts";
export type { Answer, AuthResponse, Outcome } from "./outcome.ts";
export type { OutsideWrites } from "./outside-writes.ts";
export {
  Partitions,
  partitionsMax,
  partitionTableWire,
  type Partition,
  type PartitionGroup,
} from "./partitions.ts";
export { reservedIdsFromEntry, reservedIdsKey } from "./reserved-ids.ts";
export { tableKeyBytesMax } from "./table-keys.ts";
export { isReadOnly } from "./transaction.ts";
export type { CommittedValues } from "./version-blocks.ts";
export type { WatchBatch, Watcher } from "./watches.ts";
