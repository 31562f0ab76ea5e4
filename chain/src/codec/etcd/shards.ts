/** The shard map and its administration (pyralog.cluster.v1.Shards). */
import {
  bool,
  bytes,
  embedded,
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
import { responseHeaderWire } from "./kv.ts";

export const shardWire = message("pyralog.cluster.v1.Shard", {
  /** The cluster's id and name, as discovery lists them. */
  id: string(1),
  name: string(2),
  /** The client URLs of its members. */
  endpoints: strings(3),
  /** In a unified map: the remainder, modulo 512, of every revision that the shard issues. */
  slot: uint32(4),
});
export type Shard = MessageValue<typeof shardWire>;

/** A range of keys. `end` is exclusive, and empty for no bound. */
export const keySpanWire = message("pyralog.cluster.v1.KeySpan", { key: bytes(1), end: bytes(2) });
export type KeySpan = MessageValue<typeof keySpanWire>;

const shardMoveWire = message("pyralog.cluster.v1.ShardMove", {
  /** The shard map version at which the move began. */
  number: safeUint64(1),
  /** Empty if the keys are not those of a prefix. */
  prefix: bytes(2),
  /** Ids of shards. */
  from: string(3),
  to: string(4),
  /** Why it is being cancelled, if it is. */
  failure: string(5),
  /** Absent from a move that began before the map was unified, and that copies no history. */
  span: optional(6, keySpanWire),
});
export type ShardMove = MessageValue<typeof shardMoveWire>;

/** A key belongs to the shard of its range, else of its longest assigned prefix, else the root. */
export const shardMapWire = message("pyralog.cluster.v1.ShardMap", {
  /** Zero in a cluster that was never sharded. */
  version: safeUint64(1),
  /** The root comes first. */
  shards: repeated(2, shardWire),
  /** In the order of their prefixes. `shard` is an id. */
  assignments: repeated(
    3,
    message("pyralog.cluster.v1.ShardAssignment", { prefix: bytes(1), shard: string(2) }),
  ),
  move: optional(4, shardMoveWire),
  /** Why the last move was cancelled, if it was. */
  failure: string(5),
  /** Whether the shards share one revision space. Needs feature level 2 on all, and is final. */
  isUnified: bool(6),
  /** Every shard that has this map issues only higher revisions. */
  revisionFloor: safeUint64(7),
  /** The slot that was given out last. */
  slotLast: uint32(8),
  /** Disjoint and sorted. `end` is exclusive, and empty for no bound. Only in a unified map. */
  ranges: repeated(
    9,
    message("pyralog.cluster.v1.ShardRange", { key: bytes(1), end: bytes(2), shard: string(3) }),
  ),
  /** If shards had histories of their own, the first revision that all share; otherwise zero. */
  unifiedAt: safeUint64(15),
  /** Whether the root moves ranges by itself. */
  isBalancing: bool(10),
  /** Ids of shards that are being emptied, and that the balancer gives nothing. */
  draining: strings(11),
});
export type ShardMap = MessageValue<typeof shardMapWire>;

const prefixLoadWire = message("pyralog.cluster.v1.PrefixLoad", {
  /** An assigned prefix, a top-level directory of the root, or empty for the root's other keys. */
  prefix: bytes(1),
  keys: safeUint64(2),
  bytes: safeUint64(3),
  /** During the sample. */
  writes: safeUint64(4),
  /** False if it overlaps a replicated prefix or another shard's. */
  isMovable: bool(5),
});
export type PrefixLoad = MessageValue<typeof prefixLoadWire>;

/** A shard's part of a transaction across shards, whose decision it does not know. */
const partInDoubtWire = message("pyralog.cluster.v1.PartInDoubt", {
  /** The id of the shard that decides. */
  decider: string(1),
  /** The revision at which the part locked its keys. */
  revision: safeUint64(2),
  /** The first keys that it writes. */
  keys: repeated(3, message("pyralog.cluster.v1.PartKeys", { key: bytes(1), rangeEnd: bytes(2) })),
  /** The decision is lost, so the part was dropped. Otherwise its keys are still locked. */
  isAborted: bool(4),
  /** Set if a restore has left the keys out of this cross-cluster transaction. */
  crossClusterId: uint64(5),
});
export type PartInDoubt = MessageValue<typeof partInDoubtWire>;

const rangeLoadWire = message("pyralog.cluster.v1.RangeLoad", {
  span: embedded(1, keySpanWire),
  keys: safeUint64(2),
  bytes: safeUint64(3),
  /** During the sample. */
  writes: safeUint64(4),
  /** False for a replicated prefix, and for the keys of storage deals. */
  isMovable: bool(5),
});
export type RangeLoad = MessageValue<typeof rangeLoadWire>;

const plannedMoveWire = message("pyralog.cluster.v1.PlannedMove", {
  span: embedded(1, keySpanWire),
  /** Ids of shards. */
  from: string(2),
  to: string(3),
  keys: safeUint64(4),
  bytes: safeUint64(5),
  writes: safeUint64(6),
});
export type PlannedMove = MessageValue<typeof plannedMoveWire>;

export const moveProgressWire = message("pyralog.cluster.v1.MoveProgress", {
  /** The keys that the source has; zero before the first batch. */
  keys: safeUint64(1),
  copiedKeys: safeUint64(2),
  /** With their history. */
  copiedBytes: safeUint64(3),
});
export type MoveProgress = MessageValue<typeof moveProgressWire>;

export const shardLoadWire = message("pyralog.cluster.v1.ShardLoad", {
  shard: string(1),
  isReachable: bool(2),
  prefixes: repeated(3, prefixLoadWire),
  inDoubt: repeated(10, partInDoubtWire),
  /** From `Balance`, in place of `prefixes`: all that the shard owns, in order. */
  ranges: repeated(4, rangeLoadWire),
});
export type ShardLoad = MessageValue<typeof shardLoadWire>;

export const shardMapRequestWire = message("pyralog.cluster.v1.ShardMapRequest", {});

/** Lets the root make this cluster one of its shards. The cluster must be empty. */
export const shardJoinRequestWire = message("pyralog.cluster.v1.ShardJoinRequest", {
  /** An id. */
  root: string(1),
});

/** `Add`, `Remove` and `Skip` take a shard, `Move` also keys; `List` and `Balance` `sampleMs`. */
export const shardRequestWire = message("pyralog.cluster.v1.ShardRequest", {
  /** A name or an id. */
  shard: string(1),
  prefix: bytes(2),
  /** For how long writes are counted. */
  sampleMs: uint32(3),
  /** The change is checked against the map, and not made. */
  isDryRun: bool(4),
  /** `Remove` gives up the keys of a shard that does not answer. */
  isForced: bool(5),
  /** For `Move`, in place of `prefix`. */
  span: optional(6, keySpanWire),
  /** `Remove` first moves the shard's keys to the others. */
  drains: bool(7),
  /** `on` or `off`: `Balance` switches the balancer, and plans nothing. */
  auto: string(8),
  /** `Balance` may plan moves of key ranges that are not prefixes. */
  splits: bool(9),
});
export type ShardRequest = MessageValue<typeof shardRequestWire>;

export const shardsResponseWire = message("pyralog.cluster.v1.ShardsResponse", {
  header: optional(1, responseHeaderWire),
  map: embedded(2, shardMapWire),
  /** The id of the shard that answers; empty if the cluster is not sharded. */
  self: string(3),
  /** From `List` and `Balance`. */
  loads: repeated(4, shardLoadWire),
  /** Ids of the shards that have not answered since a restore; `map` may be old. */
  unheard: strings(5),
  /** From `List` and `Progress`, if a move is running and its target answers. */
  progress: optional(6, moveProgressWire),
  /** From `Balance`, and a dry run of a `Remove` that drains. None of the moves is made. */
  plan: repeated(7, plannedMoveWire),
});
export type ShardsResponse = MessageValue<typeof shardsResponseWire>;

/** The gRPC header in which a client names the highest revision that it has seen on any shard. */
export const revisionFloorHeader = "pyralog-revision-floor";
