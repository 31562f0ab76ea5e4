/** Replication messages. A stream carries one subscription, or any number of calls. */
import {
  bool,
  bytes,
  embedded,
  etcd,
  message,
  optional,
  repeated,
  safeUint64,
  safeUint64s,
  string,
  strings,
  uint32,
  type MessageValue,
} from "@pyralog/chain/codec";
import { dotWire } from "#cluster/crdt";
import { batchWire, placementWire, writeWire } from "#cluster/replicas";
import { indexReadWire } from "#cluster/tables";
import { shardCallWire, topicCallWire } from "./shards/messages.ts";

/** A cluster's view of a prefix. */
export const aboutWire = message("pyralog.replication.About", {
  mode: uint32(1),
  type: uint32(2),
  placement: embedded(3, placementWire),
  actor: safeUint64(4),
  seen: repeated(5, dotWire),
  isTracked: bool(6),
  isServing: bool(7),
  isFenced: bool(8),
  /** The cluster's feature level; zero from a release of level 1. */
  level: uint32(9),
  /** The home is still recording its keys' revisions, and cannot hand them over yet. */
  lacksRevisions: bool(10),
});
export type About = MessageValue<typeof aboutWire>;

/** Opens a subscription, and then acknowledges what has been applied. */
const reportWire = message("pyralog.replication.Report", {
  prefix: bytes(1),
  about: embedded(2, aboutWire),
  wantsChanges: bool(3),
  cursorActor: safeUint64(4),
  cursor: safeUint64(5),
  generation: safeUint64(6),
  verified: safeUint64(7),
  /** Whether `cursor` was reached with the home's revisions. */
  hasRevisions: bool(8),
});
export type Report = MessageValue<typeof reportWire>;

export const tablesCallWire = message("pyralog.replication.TablesCall", {
  /** Answered with an `IndexPage`. */
  read: optional(1, indexReadWire),
  /** From a shard to the root. */
  change: optional(2, etcd.tableChangeWire),
  /** Between shards; the names of tables, answered with a `TablesResponse`. */
  describe: strings(3),
});
export type TablesCall = MessageValue<typeof tablesCallWire>;

export const callWire = message("pyralog.replication.Call", {
  number: safeUint64(1),
  /** Answered with an `About`. */
  describe: bytes(2),
  /** Asks the home to hand the prefix over to the caller. */
  release: optional(
    3,
    message("pyralog.replication.Release", { prefix: bytes(1), dropsOldCopy: bool(2) }),
  ),
  /** These three are answered with a `ForwardedResult`. */
  write: optional(4, writeWire),
  range: optional(5, etcd.rangeRequestWire),
  txn: optional(6, etcd.txnRequestWire),
  /** Answered with a `WatchResponse`: the next events; without a start revision, the revision. */
  watch: optional(7, etcd.watchCreateRequestWire),
  tables: optional(15, tablesCallWire),
  shard: optional(8, shardCallWire),
  /** With `release`: the caller's feature level. */
  level: uint32(9),
  /** With `write`, between unified shards: the write gets a higher revision. */
  revisionFloor: safeUint64(10),
  topic: optional(11, topicCallWire),
});
export type Call = MessageValue<typeof callWire>;

/** From the cluster that opened the stream. */
export const requestWire = message("pyralog.replication.Request", {
  report: optional(1, reportWire),
  /** One for each range of the last probe. */
  digests: safeUint64s(2),
  call: optional(3, callWire),
});

export const replyWire = message("pyralog.replication.Reply", {
  /** A `ClusterErrorCode`: refuses the subscription, or the call of this number. */
  code: string(1),
  detail: string(2),
  number: safeUint64(3),
  value: bytes(4),
  /** The first reply of a subscription. */
  about: optional(5, aboutWire),
  batch: optional(6, batchWire),
  probe: repeated(7, message("pyralog.replication.Bounds", { from: bytes(1), to: bytes(2) })),
});
export type Reply = MessageValue<typeof replyWire>;
