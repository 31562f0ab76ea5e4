/**
 * This shard's copy of the shard map, and which shard serves a key. A moving range changes its
 * shard before the map says so: by `isHandedOver`, or by the placement of an older move's replica.
 */
import { latin1FromBytes, ok, refused, type Result } from "@pyralog/chain/base";
import {
  bool,
  bytes,
  embedded,
  etcd,
  message,
  repeated,
  safeUint64,
  string,
  strings,
  type MessageValue,
} from "@pyralog/chain/codec";
import {
  ClusterError,
  endless,
  gapEnd,
  isReadOnly,
  touchedKeys,
  type KeyRange,
} from "#cluster/mvcc";
import {
  describeRange,
  isOverlapping,
  rangeFromSpan,
  segmentsOf,
  type Segment,
} from "./assignments.ts";
import { rangeOfPrefix, type Replica } from "./replica.ts";
import { operationsOf, type Request } from "./requests.ts";

export const revisionFloorWire = message("pyralog.cluster.RevisionFloor", {
  prefix: bytes(1),
  revision: safeUint64(2),
});

/** The revisions between `after` and `before`, which a restore has dropped for these keys. */
export const rangeGapWire = message("pyralog.cluster.RangeGap", {
  from: string(1),
  to: string(2),
  after: safeUint64(3),
  before: safeUint64(4),
});
export type RangeGap = MessageValue<typeof rangeGapWire>;

export const shardStateWire = message("pyralog.cluster.ShardState", {
  self: string(1),
  map: embedded(2, etcd.shardMapWire),
  /** For each prefix that moved here, the last revision that may be another shard's. */
  floors: repeated(3, revisionFloorWire),
  /** The prefix of the replica that was made for a move; empty if there is none. */
  moving: bytes(4),
  /** Why this shard cannot perform its part of the move. */
  failure: string(5),
  /** The digest of the users last copied from the root. */
  usersDigest: string(6),
  /** Shards not heard from since a restore, which may have a newer map: the root, or all others. */
  unheard: strings(7),
  /** From feature level 2: ranges that moved here after the point that was restored. */
  missing: repeated(
    8,
    message("pyralog.cluster.MissingKeys", { prefix: string(1), from: string(2), to: string(3) }),
  ),
  /** Revisions below this one were issued before unification, and mean nothing on other shards. */
  ownUntil: safeUint64(9),
  /** The keys at which the shard changed then, and so the meaning of those revisions. */
  ownBorders: strings(10),
  /** The gaps of ranges that have moved here from a restored shard. */
  gaps: repeated(11, rangeGapWire),
  /** The moving range is the target's: the source has released it, or the target serves it. */
  isHandedOver: bool(20),
  /** The source refuses writes to the moving range for a moment. */
  isPaused: bool(21),
});
export type ShardState = MessageValue<typeof shardStateWire>;

export interface ShardPiece {
  readonly range: KeyRange;
  readonly shard: etcd.Shard;
}

const userChanges = [
  "authEnable",
  "authDisable",
  "authUserAdd",
  "authUserDelete",
  "authUserChangePassword",
  "authUserGrantRole",
  "authUserRevokeRole",
  "authRoleAdd",
  "authRoleDelete",
  "authRoleGrantPermission",
  "authRoleRevokePermission",
] as const;

export function isUserChange(request: Request): boolean {
  return userChanges.some((name) => request[name] !== undefined);
}

/** Placeholder for the shard of a moving prefix, which `#shardAt` looks up. */
const inMotion = "";

export class Shards {
  #state = shardStateWire.empty();
  #segments: readonly Segment[] = [];
  #byId = new Map<string, etcd.Shard>();
  readonly #replicaOf: (prefix: Uint8Array) => Replica | undefined;

  constructor(replicaOf: (prefix: Uint8Array) => Replica | undefined) {
    this.#replicaOf = replicaOf;
  }

  get state(): ShardState {
    return this.#state;
  }

  set state(state: ShardState) {
    const { map, moving } = state;
    this.#state = state;
    this.#byId = new Map(map.shards.map((shard) => [shard.id, shard]));
    const range = moving.length > 0 ? rangeOfPrefix(latin1FromBytes(moving)) : undefined;
    const { movingRange } = this;
    const handedOver = state.isHandedOver && movingRange !== undefined;
    const override = handedOver
      ? { ...movingRange, shard: map.move?.to ?? "" }
      : range && { ...range, shard: inMotion };
    this.#segments = segmentsOf(map, override);
  }

  get isHandedOver(): boolean {
    return this.#state.isHandedOver;
  }

  /** The keys of the map's move, unless it began before the map was unified. */
  get movingRange(): KeyRange | undefined {
    const span = this.#state.map.move?.span;
    return span && rangeFromSpan(span);
  }

  get isSharded(): boolean {
    return this.#state.self !== "";
  }

  /** Whether the shards share one revision space and one key space. */
  get isUnified(): boolean {
    return this.#state.map.isUnified;
  }

  /** This shard; undefined if it is not in the map. */
  get self(): etcd.Shard | undefined {
    return this.#byId.get(this.#state.self);
  }

  get isRoot(): boolean {
    return this.#state.map.shards[0]?.id === this.#state.self;
  }

  /** The replica of the move that this shard takes part in. */
  get moving(): Replica | undefined {
    const { moving } = this.#state;
    return moving.length === 0 ? undefined : this.#replicaOf(moving);
  }

  get(id: string): etcd.Shard | undefined {
    return this.#byId.get(id);
  }

  /** Whether the cluster is a shard whose keys may have this one's leases. */
  sharesLeases(id: string): boolean {
    return this.isUnified && this.#byId.has(id);
  }

  /** The range, cut wherever its shard changes. Empty in an unsharded cluster. */
  piecesOf({ from, to }: KeyRange): readonly ShardPiece[] {
    const pieces: ShardPiece[] = [];
    let start = from;
    for (let at = this.#indexOf(from); ; at++) {
      const shard = this.#shardAt(at);
      if (shard === undefined) return pieces;
      const next = this.#segments[at + 1]?.from ?? endless;
      if (next >= to) return [...pieces, { range: { from: start, to }, shard }];
      if (this.#shardAt(at + 1) === shard) continue;
      pieces.push({ range: { from: start, to: next }, shard });
      start = next;
    }
  }

  /** Whether this shard serves every key of the range. */
  owns(range: KeyRange): boolean {
    return this.piecesOf(range).every(({ shard }) => shard.id === this.#state.self);
  }

  /** The longest assigned or moving prefix of the key; empty if it has none. */
  prefixOf(key: string): string {
    const moving = latin1FromBytes(this.#state.moving);
    if (moving !== "" && key.startsWith(moving)) return moving;
    return this.#segments[this.#indexOf(key)]?.prefix ?? "";
  }

  ownersOf(request: Request): ReadonlySet<etcd.Shard> {
    const owners = new Set<etcd.Shard>();
    for (const range of touchedKeys(request)) {
      for (const { shard } of this.piecesOf(range)) owners.add(shard);
    }
    return owners;
  }

  /** The one other shard that has all keys of the request; undefined if this one has them. */
  ownerOf(request: Request): Result<etcd.Shard | undefined, ClusterError> {
    const owners = this.ownersOf(request);
    const [owner] = owners;
    if (owners.size > 1) {
      const names = [...owners].map(({ name }) => name).join(", ");
      const remedy = `send one request to each${this.isUnified ? "" : ", or upgrade all shards"}`;
      return refused(new ClusterError("SHARDS_SPANNED", `${names}; ${remedy}`));
    }
    if (owner === undefined || owner.id === this.#state.self) return ok(undefined);
    return this.#byId.has(this.#state.self)
      ? ok(owner)
      : refused(new ClusterError("SHARD_UNLISTED"));
  }

  /** The highest revision of this range that may stem from another shard. */
  floorOf({ from, to }: KeyRange): number {
    const { moving } = this;
    const arrived = moving?.isServing === true ? [moving] : [];
    return [
      ...this.#state.floors,
      ...arrived.map(({ prefix, revisionFloor: revision }) => ({ prefix, revision })),
    ].reduce((floor, { prefix, revision }) => {
      const range = rangeOfPrefix(latin1FromBytes(prefix));
      return range.from < to && from < range.to ? Math.max(floor, revision) : floor;
    }, 0);
  }

  /** Below this revision the range's keys were on several shards, each with its own revisions. */
  commonFrom({ from, to }: KeyRange): number {
    const { ownBorders, ownUntil } = this.#state;
    return ownBorders.some((key) => from < key && key < to) ? ownUntil : 0;
  }

  gapsIn(range: KeyRange): readonly RangeGap[] {
    return this.#state.gaps.filter((gap) => isOverlapping(gap, range));
  }

  /** Refuses ranges that this shard owns by the map, but whose keys it never received. */
  checkReceived(ranges: Iterable<KeyRange>): ClusterError | undefined {
    const { missing, self } = this.#state;
    if (missing.length === 0) return undefined;
    for (const { from, to } of ranges) {
      const found = missing.find((one) => one.from < to && from < one.to);
      if (found === undefined) continue;
      const name = this.get(self)?.name;
      const keys = describeRange(found.prefix === "" ? found : rangeOfPrefix(found.prefix));
      const detail =
        `${name} is back at a point before ${keys} moved to it; ` +
        `restore it to a later point, or run shard skip ${name} to give up those keys`;
      return new ClusterError("SHARD_KEYS_MISSING", detail);
    }
    return undefined;
  }

  /** Refuses missing keys, a revision from before its keys came here, and a change of users. */
  check(request: Request): ClusterError | undefined {
    const missing = this.checkReceived(touchedKeys(request));
    if (missing !== undefined) return missing;
    const { range, txn } = request;
    for (const read of [range, ...operationsOf(txn).map((one) => one.requestRange)]) {
      if (read === undefined || read.revision <= 0n) continue;
      const isOld = [...touchedKeys({ range: read })].some(
        (one) =>
          read.revision <= this.floorOf(one) ||
          read.revision < this.commonFrom(one) ||
          gapEnd(this.gapsIn(one), Number(read.revision)) !== undefined,
      );
      if (isOld) return new ClusterError("REVISION_COMPACTED");
    }
    if (this.isRoot || !isUserChange(request)) return undefined;
    const [root] = this.#state.map.shards;
    return new ClusterError(
      "SHARD_NOT_ROOT",
      `send this request to ${describeShard(root)}, or upgrade all shards`,
    );
  }

  checkPaused(ranges: Iterable<KeyRange>): ClusterError | undefined {
    const paused = this.#state.isPaused ? this.movingRange : undefined;
    const isMet = paused !== undefined && [...ranges].some((one) => isOverlapping(one, paused));
    return isMet ? new ClusterError("REPLICA_MOVING") : undefined;
  }

  /** After a restore the map may be old, so a write could go to keys that have moved away. */
  checkWrite(request: Request): ClusterError | undefined {
    const { put, deleteRange, bulkBatch, txn } = request;
    const paused = this.#state.isPaused ? this.checkPaused(touchedKeys(request)) : undefined;
    if (paused !== undefined) return paused;
    if (this.#state.unheard.length === 0) return undefined;
    const isWrite =
      (put ?? deleteRange ?? bulkBatch) !== undefined || (txn !== undefined && !isReadOnly(txn));
    return isWrite ? this.checkHeard() : undefined;
  }

  /** Refuses a snapshot if other shards own keys, or may by the time it is written. */
  checkSnapshot(): ClusterError | undefined {
    const { self, map } = this.#state;
    const owners = this.piecesOf({ from: "", to: endless }).map(({ shard }) => shard.id);
    const ids = new Set([...owners, map.move?.to]);
    const others = map.shards.filter(({ id }) => id !== self && ids.has(id));
    if (others.length === 0) return undefined;
    return new ClusterError("SNAPSHOT_PARTIAL", others.map(({ name }) => name).join(", "));
  }

  checkHeard(): ClusterError | undefined {
    const names = this.#state.unheard.slice(0, 5).map((id) => this.get(id)?.name);
    if (names.length === 0) return undefined;
    const orSkip = this.isRoot ? "; if one is lost for good, run shard skip" : "";
    return new ClusterError("SHARD_UNHEARD", `start or restore ${names.join(", ")}${orSkip}`);
  }

  #shardAt(index: number): etcd.Shard | undefined {
    const id = this.#segments[index]?.shard;
    if (id !== inMotion) return id === undefined ? undefined : this.get(id);
    const { moving } = this;
    return this.get(moving?.isServing === false ? moving.placement.home.id : this.#state.self);
  }

  #indexOf(key: string): number {
    let [low, high] = [0, this.#segments.length - 1];
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if ((this.#segments[middle]?.from ?? "") <= key) low = middle;
      else high = middle - 1;
    }
    return low;
  }
}

export function describeShard(shard: Pick<etcd.Shard, "name" | "endpoints"> | undefined): string {
  const { name = "", endpoints = [] } = shard ?? {};
  return endpoints.length === 0 ? name : `${name} (${endpoints.join(",")})`;
}
