/** Finds the replicated prefixes that a request touches, and where it must be served. */
import { latin1FromBytes, ok, refused, type Result } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { integerFrom } from "#cluster/crdt";
import { ClusterError, SortedEntries, touchedKeys, type KeyRange } from "#cluster/mvcc";
import { isOverlapping } from "./assignments.ts";
import {
  describePrefix,
  isActiveActive,
  isHome,
  linkOf,
  rangeOfPrefix,
  type Replica,
} from "./replica.ts";
import { putsOf, type Request } from "./requests.ts";
import { describeShard, Shards } from "./shards.ts";

export type Route =
  | { readonly kind: "local" }
  | {
      readonly kind: "forward";
      readonly home: Replica["self"];
      /** Whether the keys have no local copy, so that revisions are the home's. */
      readonly isRemote: boolean;
    };

const local = ok<Route>({ kind: "local" });

export class Routes {
  readonly shards: Shards = new Shards((prefix) => this.get(prefix));
  /** The prefixes are disjoint: none starts with another. */
  readonly #sorted = new SortedEntries<Replica>();
  #all: readonly Replica[] = [];
  #departed: readonly Replica[] = [];

  /** Sorted by prefix. */
  get all(): readonly Replica[] {
    return this.#all;
  }

  /** Prefixes that this cluster has left, and whose states it keeps. Their keys are ordinary. */
  get departed(): readonly Replica[] {
    return this.#departed;
  }

  add(replica: Replica): void {
    if (replica.departedAtMs > 0) {
      this.#departed = [...this.#departed, replica].toSorted((one, other) =>
        one.key < other.key ? -1 : 1,
      );
      return;
    }
    this.#sorted.insert(replica);
    this.#all = [...this.#sorted.within({ from: "" })];
  }

  remove(replica: Replica): void {
    if (replica.departedAtMs === 0) this.#sorted.remove(replica.key);
    this.#all = this.#all.filter((one) => one !== replica);
    this.#departed = this.#departed.filter((one) => one !== replica);
  }

  /** The prefix, shared or departed, whose states record the writes to the key. */
  recorderOf(key: string): Replica | undefined {
    return this.holderOf(key) ?? this.#departed.find((one) => key.startsWith(one.key));
  }

  get(prefix: Uint8Array): Replica | undefined {
    return this.#sorted.find(latin1FromBytes(prefix));
  }

  holderOf(key: string): Replica | undefined {
    const replica = this.#sorted.atOrBefore(key);
    return replica !== undefined && key.startsWith(replica.key) ? replica : undefined;
  }

  overlapping(range: KeyRange): readonly Replica[] {
    const holder = this.holderOf(range.from);
    if (holder !== undefined && range.to <= holder.range.to) return [holder];
    const inside = [...this.#sorted.within(range)];
    return holder === undefined || holder === inside[0] ? inside : [holder, ...inside];
  }

  /** A read is local unless the prefix is remote. */
  routeOf(request: Request, access: "read" | "write"): Result<Route, ClusterError> {
    if (this.shards.isSharded) {
      const owner = this.shards.ownerOf(request);
      if (owner.kind === "refused") return owner;
      const { value: home } = owner;
      if (home !== undefined) return ok({ kind: "forward", home, isRemote: true });
    }
    if (this.#all.length === 0) return local;
    const ranges = [...touchedKeys(request)];
    const isElsewhere = (one: Replica): boolean =>
      !isActiveActive(one) && !one.isServing && (access === "write" || isRemote(one));
    const first = this.#first(ranges, isElsewhere);
    if (first === undefined) return local;
    const { home } = first.placement;
    if (isHome(first)) return refused(new ClusterError("REPLICA_MOVING"));
    const isTogether = ranges.every((range) => {
      const holder = this.#containing(range);
      return holder?.placement.home.id === home.id && holder.mode === first.mode;
    });
    if (isTogether) return ok({ kind: "forward", home, isRemote: isRemote(first) });
    const detail =
      `${describePrefix(first)} is served by ${home.name}, other keys of the request are not; ` +
      "send one request for each";
    return refused(new ClusterError("REPLICA_SPANS_HOMES", detail));
  }

  /** Refuses a request that this cluster cannot serve from its own keys. */
  checkLocal(request: Request, access: "read" | "write"): ClusterError | undefined {
    const route = this.routeOf(request, access);
    if (route.kind === "refused") return route.error;
    if (route.value.kind === "forward") {
      const { id, name } = route.value.home;
      const home = describeShard(this.shards.get(id) ?? { name, endpoints: [] });
      return new ClusterError("REPLICA_NOT_HOME", `send this request to ${home}`);
    }
    const refusal = this.#checkShard(request, access);
    if (refusal !== undefined) return refusal;
    if (access === "read" || this.#all.length === 0) return undefined;
    for (const put of putsOf(request)) {
      const replica = this.holderOf(latin1FromBytes(put.key));
      const error = replica && isActiveActive(replica) ? checkPut(replica, put) : undefined;
      if (error !== undefined) return error;
    }
    return undefined;
  }

  /** A shard may replicate only its own keys, and not a prefix that is being moved. */
  checkReplicable(prefix: Uint8Array): ClusterError | undefined {
    const { moving, state } = this.shards;
    const replica = this.get(prefix);
    if (replica !== undefined) {
      return replica === moving
        ? new ClusterError("SHARD_BUSY", "the prefix is moving")
        : undefined;
    }
    const [range, { movingRange }] = [rangeOfPrefix(latin1FromBytes(prefix)), this.shards];
    if (movingRange !== undefined && isOverlapping(range, movingRange)) {
      return new ClusterError("SHARD_BUSY", "the prefix is moving");
    }
    const pieces = this.shards.piecesOf(range);
    const other = pieces.find(({ shard }) => shard.id !== state.self)?.shard;
    return other && new ClusterError("REPLICA_CONFLICT", `the shard ${other.name} has keys of it`);
  }

  /** Whether the cluster is another shard, or shares a prefix with this one. */
  isPeer(id: string): boolean {
    return this.shards.get(id) !== undefined || this.#all.some((one) => linkOf(one, id));
  }

  /** Whether a cross-cluster transaction may lock the keys: only their home orders all writes. */
  isLockable(txn: etcd.TxnRequest): boolean {
    if (this.shards.isSharded && !(this.shards.isRoot && this.#isOwn({ txn }))) return false;
    return this.#first([...touchedKeys({ txn })], ({ isServing }) => !isServing) === undefined;
  }

  /** The prefixes of a peer's request: each must be shared with it, and served here. */
  servedTo(peer: string, request: Request): Result<readonly Replica[], ClusterError> {
    if (this.shards.get(peer) !== undefined) {
      // One of the two shard maps is stale, and is about to be replaced.
      if (!this.#isOwn(request)) return refused(new ClusterError("REPLICA_MOVING"));
      const error = this.checkLocal(request, "read");
      return error === undefined ? ok([]) : refused(error);
    }
    const replicas = new Set<Replica>();
    for (const range of touchedKeys(request)) {
      const replica = this.#containing(range);
      if (replica === undefined || linkOf(replica, peer) === undefined) {
        return refused(new ClusterError("REPLICA_NOT_SHARED"));
      }
      if (!replica.isServing) return refused(new ClusterError("REPLICA_MOVING"));
      replicas.add(replica);
    }
    return replicas.size > 0 ? ok([...replicas]) : refused(new ClusterError("REPLICA_NOT_SHARED"));
  }

  #checkShard(request: Request, access: "read" | "write"): ClusterError | undefined {
    const { shards } = this;
    if (!shards.isSharded) return undefined;
    return shards.check(request) ?? (access === "write" ? shards.checkWrite(request) : undefined);
  }

  #isOwn(request: Request): boolean {
    const owner = this.shards.ownerOf(request);
    return owner.kind === "ok" && owner.value === undefined;
  }

  #first(ranges: readonly KeyRange[], isFound: (one: Replica) => boolean): Replica | undefined {
    for (const range of ranges) {
      const found = this.overlapping(range).find(isFound);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  #containing({ from, to }: KeyRange): Replica | undefined {
    const holder = this.holderOf(from);
    return holder !== undefined && to <= holder.range.to ? holder : undefined;
  }
}

function isRemote({ mode }: Replica): boolean {
  return mode === etcd.replicaMode.remote;
}

function checkPut(
  replica: Replica,
  put: Pick<etcd.PutRequest, "value" | "lease">,
): ClusterError | undefined {
  if (put.lease !== 0n) {
    const detail = `${describePrefix(replica)} is active-active; use a key that has one home`;
    return new ClusterError("REPLICA_LEASE", detail);
  }
  if (replica.type === etcd.replicaType.set) {
    const detail = `${describePrefix(replica)} holds sets; use data set add or data set remove`;
    return new ClusterError("REPLICA_TYPE_WRONG", detail);
  }
  if (replica.type !== etcd.replicaType.counter) return undefined;
  const count = integerFrom(put.value);
  if (count !== undefined && BigInt.asIntN(64, count) === count) return undefined;
  const detail = `${describePrefix(replica)} holds counters; use data incr, or put an integer`;
  return new ClusterError("REPLICA_VALUE_INVALID", detail);
}
