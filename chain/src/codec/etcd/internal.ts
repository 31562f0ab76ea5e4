/** A cluster's log entry: one request of any kind, and its user. */
import {
  bool,
  bytes,
  message,
  optional,
  repeated,
  safeUint64,
  string,
  strings,
  uint32,
  uint64,
  type MessageValue,
} from "../wire/index.ts";
import {
  chainHeightWire,
  changeGrantWire,
  resolveRequestWire,
  skipBlocksRequestWire,
} from "./across.ts";
import {
  authDisableRequestWire,
  authEnableRequestWire,
  authRoleAddRequestWire,
  authRoleDeleteRequestWire,
  authRoleGetRequestWire,
  authRoleGrantPermissionRequestWire,
  authRoleListRequestWire,
  authRoleRevokePermissionRequestWire,
  authStatusRequestWire,
  authUserAddRequestWire,
  authUserChangePasswordRequestWire,
  authUserDeleteRequestWire,
  authUserGetRequestWire,
  authUserGrantRoleRequestWire,
  authUserListRequestWire,
  authUserRevokeRoleRequestWire,
} from "./auth.ts";
import { historyCommandWire } from "./history.ts";
import { packedBatchWire } from "./packed-batch.ts";
import {
  compactionRequestWire,
  deleteRangeRequestWire,
  putRequestWire,
  rangeRequestWire,
  txnRequestWire,
} from "./kv.ts";
import {
  leaseCheckpointRequestWire,
  leaseGrantRequestWire,
  leaseRevokeRequestWire,
} from "./lease.ts";
import { alarmRequestWire } from "./maintenance.ts";
import { tablesCommandWire } from "./tables.ts";

export const requestHeaderWire = message("etcdserverpb.RequestHeader", {
  id: uint64(1),
  username: string(2),
  authRevision: uint64(3),
});
export type RequestHeader = MessageValue<typeof requestHeaderWire>;

export const internalAuthenticateRequestWire = message("etcdserverpb.InternalAuthenticateRequest", {
  name: string(1),
  password: string(2),
  simpleToken: string(3),
});
export type InternalAuthenticateRequest = MessageValue<typeof internalAuthenticateRequestWire>;

/** Renews tokens, each with the time of its last use in Unix seconds. */
const tokensUsedWire = message("pyralog.cluster.TokensUsed", {
  uses: repeated(
    1,
    message("pyralog.cluster.TokenUse", { token: string(1), second: safeUint64(2) }),
  ),
});
export type TokensUsed = MessageValue<typeof tokensUsedWire>;

export const outsideOperationWire = message("pyralog.cluster.OutsideOperation", {
  key: bytes(1),
  value: bytes(2),
  isDeletion: bool(3),
});
export type OutsideOperation = MessageValue<typeof outsideOperationWire>;

/** Writes that were ordered elsewhere; each sequence of a source takes effect once. */
export const outsideWritesWire = message("pyralog.cluster.ExternalWrites", {
  source: string(1),
  sequence: uint64(2),
  operations: repeated(3, outsideOperationWire),
});
export type ExternalWrites = MessageValue<typeof outsideWritesWire>;

/** Reserves a range of ids for a term's leader to allocate. */
const reserveIdsWire = message("pyralog.cluster.ReserveIds", {
  term: uint64(1),
  /** The leader's wall clock, in milliseconds since the Unix epoch. */
  nowMs: uint64(2),
  count: uint64(3),
});
export type ReserveIds = MessageValue<typeof reserveIdsWire>;

/** Commits a partition group's entries up to this index at this point of the total order. */
const partitionOrderWire = message("pyralog.cluster.PartitionOrder", {
  group: uint32(1),
  index: safeUint64(2),
  term: safeUint64(3),
});
export type PartitionOrder = MessageValue<typeof partitionOrderWire>;

const partitionsRequestWire = message("pyralog.cluster.PartitionsRequest", {
  /** The keys from this one on get a partition of their own. */
  split: optional(1, message("pyralog.cluster.PartitionSplit", { key: bytes(1) })),
  order: optional(2, partitionOrderWire),
});

/** A member's name and client URLs (etcd's membershippb). */
const memberAttributesWire = message("membershippb.Attributes", {
  name: string(1),
  clientUrls: strings(2),
});
const clusterMemberAttrSetRequestWire = message("membershippb.ClusterMemberAttrSetRequest", {
  memberId: uint64(1),
  attributes: optional(2, memberAttributesWire),
});

/** etcd's message, with this project's extensions from field 10000 on. */
export const internalRaftRequestWire = message("etcdserverpb.InternalRaftRequest", {
  header: optional(100, requestHeaderWire),
  id: uint64(1),
  range: optional(3, rangeRequestWire),
  put: optional(4, putRequestWire),
  deleteRange: optional(5, deleteRangeRequestWire),
  txn: optional(6, txnRequestWire),
  compaction: optional(7, compactionRequestWire),
  leaseGrant: optional(8, leaseGrantRequestWire),
  leaseRevoke: optional(9, leaseRevokeRequestWire),
  alarm: optional(10, alarmRequestWire),
  leaseCheckpoint: optional(11, leaseCheckpointRequestWire),
  authEnable: optional(1000, authEnableRequestWire),
  authDisable: optional(1011, authDisableRequestWire),
  authStatus: optional(1013, authStatusRequestWire),
  authenticate: optional(1012, internalAuthenticateRequestWire),
  authUserAdd: optional(1100, authUserAddRequestWire),
  authUserDelete: optional(1101, authUserDeleteRequestWire),
  authUserGet: optional(1102, authUserGetRequestWire),
  authUserChangePassword: optional(1103, authUserChangePasswordRequestWire),
  authUserGrantRole: optional(1104, authUserGrantRoleRequestWire),
  authUserRevokeRole: optional(1105, authUserRevokeRoleRequestWire),
  authUserList: optional(1106, authUserListRequestWire),
  authRoleList: optional(1107, authRoleListRequestWire),
  authRoleAdd: optional(1200, authRoleAddRequestWire),
  authRoleDelete: optional(1201, authRoleDeleteRequestWire),
  authRoleGet: optional(1202, authRoleGetRequestWire),
  authRoleGrantPermission: optional(1203, authRoleGrantPermissionRequestWire),
  authRoleRevokePermission: optional(1204, authRoleRevokePermissionRequestWire),
  clusterMemberAttrSet: optional(1301, clusterMemberAttrSetRequestWire),
  outsideWrites: optional(10000, outsideWritesWire),
  reserveIds: optional(10001, reserveIdsWire),
  bulkBatch: optional(10002, packedBatchWire),
  partitions: optional(10003, partitionsRequestWire),
  authTokensUsed: optional(10008, tokensUsedWire),
  chainHeight: optional(10010, chainHeightWire),
  changeGrant: optional(10011, changeGrantWire),
  skipBlocks: optional(10012, skipBlocksRequestWire),
  resolveInDoubt: optional(10013, resolveRequestWire),
  setIdentity: optional(
    10014,
    message("pyralog.cluster.SetIdentity", { secretKey: bytes(1), seed: string(2) }),
  ),
  /** A command for the replicated prefixes, which the node encodes. */
  replicaCommand: bytes(10015),
  tables: optional(10044, tablesCommandWire),
  history: optional(10046, historyCommandWire),
  /** In a cluster that keeps a history: the proposer's random bytes, for salts. */
  entropy: bytes(10047),
  /** For the history: the user whose permissions another shard, or the API, has checked. */
  forUser: string(10048),
  /** Raises the cluster's feature level to this one; otherwise zero. */
  featureLevel: uint32(10016),
  /** The applied index at which the leader ordered a lease expiry or checkpoint; otherwise zero. */
  decidedAt: safeUint64(10020),
  /** The proposer's wall clock, with replicated prefixes or a history; otherwise zero. */
  proposedAtMs: safeUint64(10021),
  /** With `bulkBatch`, on unified shards: another shard has written the batch before it. */
  isNextBatch: bool(10045),
  /** On a shard, from feature level 2: the revision is first raised to this one. */
  revisionFloor: safeUint64(10030),
  /** On a unified shard: a command for one part of its state, which encodes the body. */
  shardEntry: optional(
    10031,
    message("pyralog.cluster.ShardEntry", { topic: string(1), body: bytes(2) }),
  ),
});
export type InternalRaftRequest = MessageValue<typeof internalRaftRequestWire>;
