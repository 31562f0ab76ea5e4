/** The commands that change replicated prefixes: one in each `replicaCommand` of the log. */
import {
  bool,
  bytes,
  embedded,
  etcd,
  message,
  optional,
  repeated,
  safeUint64,
  string,
  strings,
  type MessageValue,
} from "@pyralog/chain/codec";
import { dotWire } from "#cluster/crdt";
import { clusterNameWire, placementWire } from "./replica.ts";

const changeWire = message("pyralog.cluster.KeyChange", {
  key: bytes(1),
  /** An encoded `KeyState`. */
  state: bytes(2),
});
export type Change = MessageValue<typeof changeWire>;

const transactionWire = message("pyralog.cluster.ReplicatedTransaction", {
  /** The transaction's dot. Zero for a repair's changes, and for all parts but the last. */
  actor: safeUint64(1),
  counter: safeUint64(2),
  /** An upper bound on the times of its entries. */
  time: safeUint64(3),
  changes: repeated(4, changeWire),
});
export type Transaction = MessageValue<typeof transactionWire>;

/** All of the sender's states in a range. */
const chunkWire = message("pyralog.cluster.RepairChunk", {
  from: bytes(1),
  to: bytes(2),
  time: safeUint64(3),
  changes: repeated(4, changeWire),
});
export type Chunk = MessageValue<typeof chunkWire>;

export const batchWire = message("pyralog.cluster.ReplicationBatch", {
  transactions: repeated(1, transactionWire),
  chunks: repeated(2, chunkWire),
  /** The sender's version vector: when it read the chunks, or when the batch ended its log. */
  seen: repeated(3, dotWire),
  /** After this batch, the receiver has everything that `seen` covers. */
  isComplete: bool(4),
  /** The position in the sender's change log after this batch; zero if unchanged. */
  cursor: safeUint64(5),
  /** Only in the last batch of a repair. */
  repaired: optional(
    6,
    message("pyralog.cluster.RepairEnd", { generation: safeUint64(1), verified: safeUint64(2) }),
  ),
  revision: safeUint64(7),
});
export type Batch = MessageValue<typeof batchWire>;

const mergeWire = message("pyralog.cluster.Merge", {
  session: safeUint64(1),
  /** Consecutive, starting at 1. */
  number: safeUint64(2),
  /** The actors and the epoch with which the session was opened. */
  peerActor: safeUint64(3),
  ownActor: safeUint64(4),
  epoch: safeUint64(5),
  batch: embedded(6, batchWire),
  hasRevisions: bool(7),
});
export type Merge = MessageValue<typeof mergeWire>;

export const configureWire = message("pyralog.cluster.ConfigureReplica", {
  request: embedded(1, etcd.replicaAddRequestWire),
  self: embedded(2, clusterNameWire),
  peers: repeated(3, clusterNameWire),
  /** The home that the operator specified. */
  home: optional(4, clusterNameWire),
  /** The placement learned from a peer that already has the prefix. */
  learned: optional(5, placementWire),
  hasPeerCopy: bool(6),
  /** A peer's copy has no write in common with what this cluster kept when it left. */
  isUnrelated: bool(7),
});
export type Configure = MessageValue<typeof configureWire>;

const acknowledgeWire = message("pyralog.cluster.Acknowledge", {
  actor: safeUint64(1),
  acknowledged: safeUint64(2),
  stable: safeUint64(3),
  seen: repeated(4, dotWire),
  hasCopy: bool(5),
});

const tidyWire = message("pyralog.cluster.Tidy", {
  /** Trims the change log up to this position. */
  trim: safeUint64(1),
  evictions: repeated(
    2,
    message("pyralog.cluster.Eviction", { prefix: bytes(1), peer: string(2) }),
  ),
});
export type Tidy = MessageValue<typeof tidyWire>;

/** A key as the forwarding cluster has it, for the home to evaluate revision compares. */
const keyViewWire = message("pyralog.cluster.KeyView", {
  key: bytes(1),
  actor: safeUint64(2),
  counter: safeUint64(3),
  modRevision: safeUint64(4),
  version: safeUint64(5),
});
export type KeyView = MessageValue<typeof keyViewWire>;

export const writeWire = message("pyralog.cluster.ForwardedWrite", {
  /** `session` and `sequence` identify the write. */
  session: safeUint64(1),
  sequence: safeUint64(2),
  /** No write of the session below this sequence will be retried. */
  floor: safeUint64(3),
  put: optional(4, etcd.putRequestWire),
  deleteRange: optional(5, etcd.deleteRangeRequestWire),
  txn: optional(6, etcd.txnRequestWire),
  views: repeated(7, keyViewWire),
  /** From a shard: the user, for the history. */
  user: string(8),
});
export type ForwardedWrite = MessageValue<typeof writeWire>;

export const forwardedResultWire = message("pyralog.cluster.ForwardedResult", {
  /** The error code of a refusal, which is final for this id. */
  code: string(1),
  detail: string(2),
  /** etcd's response without a header. */
  response: bytes(3),
  revision: safeUint64(4),
  /** What a copy must have applied for the write to be readable there. */
  positions: repeated(
    5,
    message("pyralog.cluster.ReplicaPosition", { prefix: bytes(1), seen: repeated(2, dotWire) }),
  ),
});
export type ForwardedResult = MessageValue<typeof forwardedResultWire>;

const promotionWire = message("pyralog.cluster.Promotion", { dropsOldCopy: bool(1) });

export const copiedUsersWire = message("pyralog.cluster.CopiedUsers", {
  digest: string(1),
  snapshot: bytes(2),
});

export const shardCommandWire = message("pyralog.cluster.ShardCommand", {
  self: string(1),
  /** Accepts shard maps from this root from now on. */
  join: optional(2, etcd.shardWire),
  map: optional(3, etcd.shardMapWire),
  /** A copy may skip versions; the root's own change must follow the current version. */
  isCopy: bool(4),
  users: optional(5, copiedUsersWire),
  failed: optional(
    6,
    message("pyralog.cluster.MoveFailure", { number: safeUint64(1), reason: string(2) }),
  ),
  /** The id of a shard that a restored one no longer waits for. */
  heard: string(7),
  /** From feature level 2: the number of a move whose other shard is lost. */
  takeOver: safeUint64(8),
  /** From feature level 2: serves the prefixes whose keys are missing. */
  acceptsLoss: bool(9),
});
export type ShardCommand = MessageValue<typeof shardCommandWire>;

export const commandWire = message("pyralog.cluster.ReplicaCommand", {
  prefix: bytes(1),
  /** The id of the cluster that the command comes from, or is about. */
  peer: string(2),
  configure: optional(3, configureWire),
  remove: optional(
    4,
    message("pyralog.cluster.RemoveReplica", { peers: strings(1), forgets: bool(2) }),
  ),
  merge: optional(5, mergeWire),
  acknowledge: optional(6, acknowledgeWire),
  linkState: optional(
    7,
    message("pyralog.cluster.LinkState", { state: string(1), detail: string(2) }),
  ),
  tidy: optional(8, tidyWire),
  /** Replaces this actor id with a new one. */
  renew: safeUint64(9),
  adopt: optional(10, placementWire),
  prepare: optional(11, message("pyralog.cluster.Prepare", { isPreparing: bool(1) })),
  /** The home hands the prefix over to the peer. */
  release: optional(12, promotionWire),
  force: optional(13, promotionWire),
  /** Deletes the copy, if the epoch is still this one. */
  dropCopy: safeUint64(14),
  write: optional(15, writeWire),
  increment: optional(16, etcd.incrementRequestWire),
  changeSet: optional(17, etcd.changeSetRequestWire),
  /** Creates states for the next batch of keys that predate replication. */
  trackMore: bool(18),
  shard: optional(19, shardCommandWire),
  /** Records the revisions of the next keys whose states lack them. */
  recordMore: bool(20),
  /** From feature level 2: deletes the next keys or states of a dropped copy. */
  sweepMore: bool(21),
  measureMore: bool(22),
});
export type Command = MessageValue<typeof commandWire>;
