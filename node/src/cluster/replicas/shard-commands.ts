/**
 * Applies a new shard map. Moves are in `cluster/shards`, except those from before unification.
 * Such a move is a replica in remote mode between two shards, for as long as the map names it.
 */
import { emptyBytes, latin1FromBytes, type Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import {
  ClusterError,
  deleteKey,
  endless,
  featureLevel,
  noteKey,
  type KeyRange,
} from "#cluster/mvcc";
import { assignedRanges, isOverlapping, rangeFromSpan } from "./assignments.ts";
import { configureWire, type Configure, type ShardCommand } from "./commands.ts";
import { configure, remove } from "./configure.ts";
import { eachKey, type Context } from "./context.ts";
import { replicaLimits } from "./limits.ts";
import { dropCopy, force, settle } from "./promotion.ts";
import { rangeOfPrefix, type Replica } from "./replica.ts";
import { Shards, shardStateWire, type ShardState } from "./shards.ts";

type Refusal = ClusterError | undefined;

const shardStateName = "shards/state";
export const shardStateKey: Uint8Array = noteKey(shardStateName);
/** Only the cluster's own quota limits a move. */
const quotaBytes = 2 ** 50;
const noMove = { failure: "", isHandedOver: false, isPaused: false };

/** @yields between batches of keys */
export function* applyShardCommand(context: Context, command: ShardCommand): Work<Refusal> {
  const { self, join, users, failed, heard } = command;
  const { shards } = context.routes;
  const { state } = shards;
  if (join !== undefined) return joinRoot(context, { self, root: join });
  if (failed !== undefined && failed.number === state.map.move?.number) {
    saveShardState(context, { failure: failed.reason });
  }
  if (users !== undefined && shards.isSharded && !shards.isRoot) {
    context.users.replace(users.snapshot);
    saveShardState(context, { usersDigest: users.digest });
  }
  if (heard !== "")
    saveShardState(context, { unheard: state.unheard.filter((id) => id !== heard) });
  if (command.acceptsLoss) saveShardState(context, { missing: [] });
  if (command.takeOver === state.map.move?.number) yield* serveCopy(context);
  return yield* takeMap(context, command);
}

/** @yields between batches of keys */
function* serveCopy(context: Context): Work<void> {
  const { moving: replica } = context.routes.shards;
  if (replica === undefined) return;
  const { isFenced: wasFenced } = replica;
  // Without a copy the promotion is refused, and there is nothing to keep.
  if (force(context, { replica, dropsOldCopy: false }) === undefined)
    yield* settle(context, { replica, wasFenced });
}

/**
 * A restored shard accepts no write until it knows the newest map. Nor does a restored root change
 * its old map: its version could overtake a newer map's, and shards would then give up prefixes
 * whose only copy they have.
 */
export function awaitShardsAfterRestore(context: Context): void {
  const { isSharded, isRoot, state } = context.routes.shards;
  const ids = state.map.shards.map(({ id }) => id);
  if (isSharded) saveShardState(context, { unheard: isRoot ? ids.slice(1) : ids.slice(0, 1) });
  fenceRestoredSource(context);
}

/** It may have released the range after its backup, and lacks versions that it has sent since. */
function fenceRestoredSource(context: Context): void {
  const { state, self } = context.routes.shards;
  const { move } = state.map;
  if (move?.span === undefined || move.from !== state.self || state.unheard.length === 0) return;
  saveShardState(context, {
    isHandedOver: true,
    failure: `${self?.name} was restored during the move`,
  });
}

/** The shards a restored root still awaits, including those that only the newer map lists. */
function unheardWith({ isRoot, state }: Shards, next: etcd.ShardMap): readonly string[] {
  const { unheard, map } = state;
  if (!isRoot || unheard.length === 0) return unheard;
  const known = new Set(map.shards.map(({ id }) => id));
  return next.shards.map(({ id }) => id).filter((id) => unheard.includes(id) || !known.has(id));
}

function* takeMap(context: Context, { self, map, isCopy }: ShardCommand): Work<Refusal> {
  const { shards } = context.routes;
  const { state } = shards;
  if (map === undefined) return undefined;
  const isSameRoot = !shards.isSharded || state.map.shards[0]?.id === map.shards[0]?.id;
  if (!isSameRoot || (!isCopy && map.version !== state.map.version + 1)) {
    return new ClusterError("SHARD_BUSY", "the map changed meanwhile; try again");
  }
  const error = isCopy ? undefined : shards.checkHeard();
  if (error !== undefined || map.version <= state.map.version) return error;
  yield* adoptMap(context, { self, map, unheard: unheardWith(shards, map) });
  return undefined;
}

function joinRoot(
  context: Context,
  { self, root }: { readonly self: string; readonly root: etcd.Shard },
): Refusal {
  const { shards, all } = context.routes;
  const { map } = shards.state;
  if (shards.get(self) !== undefined) {
    const [present] = map.shards;
    if (present?.id === root.id) return undefined;
    return new ClusterError("SHARD_INVALID", `this cluster is a shard of ${present?.name}`);
  }
  if (all.length > 0 || context.keyspace.versions.count({ from: "", to: endless }) > 0) {
    return new ClusterError("SHARD_INVALID", "a new shard must have no keys and no replicas");
  }
  if (context.hasHistory()) {
    return new ClusterError("SHARD_INVALID", "a new shard must have no history log");
  }
  // The root took over the leases of a shard that it removed.
  const { leases } = context.keyspace;
  if (map.isUnified) for (const { id } of leases.leases()) leases.revoke(id);
  const waiting = { ...etcd.shardMapWire.empty(), shards: [root] };
  saveShardState(context, { ...shardStateWire.empty(), self, map: waiting });
  context.wakeWatches();
  return undefined;
}

function* adoptMap(
  context: Context,
  next: Pick<ShardState, "self" | "map" | "unheard">,
): Work<void> {
  const { shards } = context.routes;
  const { move } = next.map;
  const isNew = move?.number !== shards.state.map.move?.number;
  const { moving } = shards;
  const missing = missingWith(context, next);
  // The source decides a cancellation: once it has released the prefix, the move must go on.
  if (moving !== undefined && (isNew || (isCancelledAt(next) && moving.isServing)))
    yield* endMove(context, moving);
  context.endRevision();
  const own = ownHistoryWith(context, next.map);
  saveShardState(context, { ...next, missing, ...own, ...(isNew ? noMove : {}) });
  fenceRestoredSource(context);
  const { versions } = context.keyspace;
  if (next.map.revisionFloor > versions.revision) versions.skipTo(next.map.revisionFloor);
  // The prefix of a lost shard may come back without a move.
  yield* context.sweeps.finish(
    (range, isKeys) =>
      isKeys &&
      shards.piecesOf(range).some(({ shard }) => shard.id === next.self) &&
      !isRemote(context, range),
  );
  if (isNew && move !== undefined) yield* beginMove(context, move);
  yield* context.followMap();
  context.wakeWatches();
}

/** While the root had all keys, its revisions were the cluster's. */
function ownHistoryWith(
  { routes: { shards }, keyspace }: Context,
  next: etcd.ShardMap,
): Partial<ShardState> {
  const { map } = shards.state;
  const isSwitch = next.isUnified && !map.isUnified && map.assignments.length > 0;
  if (!isSwitch) return {};
  const ownBorders = assignedRanges(map).map(({ from }) => from);
  return { ownUntil: keyspace.versions.revision, ownBorders };
}

/**
 * Adds the ranges that the map gives to a restored or newly joined shard without a move. Any other
 * shard gains a range that way only from a lost one, whose keys the operator has given up.
 */
function missingWith(
  { routes: { shards }, level }: Context,
  { self, map }: Pick<ShardState, "self" | "map">,
): ShardState["missing"] {
  const { state } = shards;
  const isBehind = state.unheard.length > 0 || shards.get(self) === undefined;
  if (!isBehind || level() < featureLevel.recovery) return state.missing;
  const after = new Shards(() => undefined);
  after.state = { ...state, ...noMove, map, moving: emptyBytes };
  // Until a move ends, the map assigns its prefix to the source, which may have released it.
  const isSameMove = map.move !== undefined && map.move.number === state.map.move?.number;
  const before = new Shards(() => shards.moving);
  const isHandedOver = state.isHandedOver && state.map.move?.to === self;
  before.state = { ...state, isHandedOver, moving: isSameMove ? emptyBytes : state.moving };
  const owned = (range: KeyRange): readonly KeyRange[] =>
    after.piecesOf(range).flatMap((piece) => (piece.shard.id === self ? [piece.range] : []));
  const kept = state.missing.flatMap(({ prefix, ...range }) =>
    owned(range).map(({ from, to }) => ({ prefix, from, to })),
  );
  const gained = owned({ from: "", to: endless })
    .flatMap((range) => before.piecesOf(range))
    .filter(({ shard }) => shard.id !== self)
    .map(({ range: { from, to } }) => {
      const [old, next] = [before.prefixOf(from), after.prefixOf(from)];
      const prefix = old.length > next.length ? old : next;
      const isRange = map.ranges.some((one) => isOverlapping(rangeFromSpan(one), { from, to }));
      return { prefix: isRange ? "" : prefix, from, to };
    });
  return [...kept, ...gained];
}

/** Whether the keys belong to a replica, which has them served elsewhere. */
function isRemote({ routes }: Context, { from }: KeyRange): boolean {
  return routes.holderOf(from) !== undefined;
}

function isCancelledAt({ self, map: { move } }: Pick<ShardState, "self" | "map">): boolean {
  return move !== undefined && move.failure !== "" && move.from === self;
}

function* beginMove(context: Context, move: etcd.ShardMove): Work<void> {
  if (move.span === undefined) {
    if (move.failure === "") yield* beginReplica(context, move);
  } else if (move.to === context.routes.shards.state.self) {
    yield* context.sweeps.finishOverlapping(rangeFromSpan(move.span));
  }
}

function* beginReplica(context: Context, { prefix, from, to }: etcd.ShardMove): Work<void> {
  const { shards } = context.routes;
  const { self: id } = shards.state;
  const [self, home, peer] = [id, from, id === from ? to : from].map((one) => shards.get(one));
  if ((id !== from && id !== to) || self === undefined || peer === undefined) return;
  const mode = etcd.replicaMode.remote;
  const request = { ...etcd.replicaAddRequestWire.empty(), prefix, mode, quotaBytes };
  const command = { ...configureWire.empty(), request, self, home, peers: [peer] };
  const conflict =
    context.routes.get(prefix) === undefined
      ? shards.checkReceived([rangeOfPrefix(latin1FromBytes(prefix))])
      : new ClusterError("REPLICA_CONFLICT", "it is replicated; run replica remove first");
  const error = conflict ?? (yield* configureMove(context, command));
  saveShardState(context, error === undefined ? { moving: prefix } : { failure: error.message });
}

/**
 * A shard that was restored from before a prefix left it still has those keys. No request reaches
 * them, so nobody else could delete them when the prefix comes back.
 * @yields between batches of keys
 */
function* configureMove(context: Context, command: Configure): Work<Refusal> {
  const error = yield* configure(context, command);
  if (error?.code !== "REPLICA_NOT_EMPTY") return error;
  yield* eachKey(context, {
    range: rangeOfPrefix(latin1FromBytes(command.request.prefix)),
    visit: ({ history }) => deleteKey(context.keyspace, history),
  });
  context.endRevision();
  return yield* configure(context, command);
}

function* endMove(context: Context, replica: Replica): Work<void> {
  const { prefix, key, isServing, revisionFloor: revision } = replica;
  const { floors } = context.routes.shards.state;
  const { compactRevision } = context.keyspace.versions;
  const isUnmoved = isServing && revision === 0;
  const others = floors.filter(
    (floor) => floor.revision >= compactRevision && !latin1FromBytes(floor.prefix).startsWith(key),
  );
  if (!isServing) yield* dropCopy(context, replica);
  yield* remove(context, { replica, peers: [], forgets: true });
  const arrived = isServing ? [{ prefix, revision }] : [];
  saveShardState(context, {
    moving: emptyBytes,
    floors: isUnmoved ? floors : [...others, ...arrived],
  });
}

export function saveShardState(context: Context, change: Partial<ShardState>): void {
  const encoded = shardStateWire.encode({ ...context.routes.shards.state, ...change }).slice();
  context.store.set(shardStateName, encoded);
  loadShardState(context);
}

export function loadShardState({ routes: { shards }, store, keyspace }: Context): void {
  shards.state = shardStateWire.decode(store.get(shardStateName) ?? emptyBytes);
  const slot = shards.isUnified ? shards.self?.slot : undefined;
  const stride = replicaLimits.shardsMax;
  keyspace.versions.numbering = slot === undefined ? undefined : { stride, slot };
}
