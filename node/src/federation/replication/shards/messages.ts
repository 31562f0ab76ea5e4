import {
  bool,
  bytes,
  etcd,
  message,
  optional,
  safeUint64,
  string,
  strings,
  uint32,
  type MessageValue,
} from "@pyralog/chain/codec";
import { copiedUsersWire } from "#cluster/replicas";

/** Each part is sent only if the shard is not known to have it. */
export const syncWire = message("pyralog.replication.ShardSync", {
  version: safeUint64(1),
  map: optional(2, etcd.shardMapWire),
  users: optional(3, copiedUsersWire),
  tables: optional(15, etcd.tableCatalogWire),
  /** The number of a move whose other shard is lost: the receiver serves the copy that it has. */
  takeOver: safeUint64(4),
  /** The receiver gives up the keys that it is missing. */
  acceptsLoss: bool(5),
  /** In a unified cluster: the receiver advances to this revision, so that an idle one follows. */
  revisionFloor: safeUint64(6),
  /** In a unified cluster: the root's compacted revision, which the receiver follows. */
  compactRevision: safeUint64(7),
});
export type Sync = MessageValue<typeof syncWire>;

export const reportWire = message("pyralog.replication.ShardReport", {
  version: safeUint64(1),
  usersDigest: string(2),
  tablesDigest: string(15),
  endpoints: strings(3),
  /** The number of the move that the next three fields are about. */
  move: safeUint64(4),
  hasReplica: bool(5),
  isServing: bool(6),
  failure: string(7),
  /** For a root that was restored with an older map. */
  newer: optional(8, etcd.shardMapWire),
  /** The shard's feature level; zero from a release of level 1. */
  level: uint32(9),
  /** Whether it owns a prefix whose keys it never received. */
  isMissingKeys: bool(10),
  revision: safeUint64(11),
  /** Whether it has the cancelled move, and will neither release its range nor begin to serve. */
  isCancelled: bool(20),
  progress: optional(21, etcd.moveProgressWire),
});
export type Report = MessageValue<typeof reportWire>;

/** Between unified shards: a call to a topic's handler, or an entry for its part of the state. */
export const topicCallWire = message("pyralog.replication.TopicCall", {
  topic: string(1),
  body: bytes(2),
  /** Answered with an `Applied`. */
  isEntry: bool(3),
  revisionFloor: safeUint64(4),
});
export type TopicCall = MessageValue<typeof topicCallWire>;

export const appliedWire = message("pyralog.replication.Applied", {
  value: bytes(1),
  /** The shard's revision after the entry. */
  revision: safeUint64(2),
});
export type Applied = MessageValue<typeof appliedWire>;

export const shardCallWire = message("pyralog.replication.ShardCall", {
  /** From the root; answered with a `ShardReport`. */
  sync: optional(1, syncWire),
  /** From the root; answered with a `ShardLoad`. */
  measure: optional(
    2,
    message("pyralog.replication.Measure", { sampleMs: uint32(1), byRanges: bool(2) }),
  ),
  /** To the root; answered with an `AllocateIdsResponse`. */
  allocateIds: optional(3, etcd.allocateIdsRequestWire),
  /** To the root, for an administrator; answered with a `ShardsResponse`. */
  action: string(4),
  request: bytes(5),
});
export type ShardCall = MessageValue<typeof shardCallWire>;
export type Measure = NonNullable<ShardCall["measure"]>;
