/** How the root changes the shard map. Pure: each function returns the next version. */
import { bytesFromLatin1, latin1FromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { ClusterError, featureLevel, type KeyRange } from "#cluster/mvcc";
import {
  assignedRanges,
  assignedTo,
  describeRange,
  isOverlapping,
  isPrefixRange,
  rangeOfMove,
  replicaLimits,
  rootRange,
  spanFromRange,
  withAssigned,
} from "#cluster/replicas";
import type { Report } from "./messages.ts";

type ShardMap = etcd.ShardMap;
type Heard = Readonly<Record<"source" | "target", Report | undefined>>;

/** SQL results use this name for the root, whatever its own. */
const rootName = "root";

export const invalid = (detail: string): ClusterError => new ClusterError("SHARD_INVALID", detail);

export function changed(map: ShardMap, change: Partial<ShardMap>): ShardMap {
  return { ...map, ...change, version: map.version + 1 };
}

/** @throws ClusterError */
export function shardNamed({ shards }: ShardMap, text: string): etcd.Shard {
  const shard =
    text === rootName ? shards[0] : shards.find(({ id, name }) => id === text || name === text);
  if (shard !== undefined) return shard;
  const names = shards.map(({ name }) => name).join(", ");
  throw invalid(`no shard is named "${text.slice(0, 80)}"; the shards are ${names}`);
}

/**
 * `known` is the shard's own map. It has prefixes there if the root was restored from before the
 * shard was added; the root then copies that map, provided that it is still the newer one.
 * @throws ClusterError
 */
export function withShard(
  map: ShardMap,
  { shard, known }: { readonly shard: etcd.Shard; readonly known: ShardMap | undefined },
): ShardMap {
  const isOwner =
    known !== undefined && assignedRanges(known).some((one) => one.shard === shard.id);
  if (isOwner && known.version <= map.version + 1) {
    const remedy = "restore the root again, and add this shard before any other change";
    throw invalid(`${shard.name} owns prefixes that the root's map would take from it; ${remedy}`);
  }
  if (shard.name === rootName || map.shards.some(({ name }) => name === shard.name)) {
    const remedy = "set another federation.name, or first remove a lost one with --force";
    throw invalid(`a shard is named ${shard.name} already; ${remedy}`);
  }
  const { shardsMax } = replicaLimits;
  if (map.shards.length >= shardsMax) throw invalid(`a cluster has at most ${shardsMax} shards`);
  if (!map.isUnified) return changed(map, { shards: [...map.shards, shard] });
  // Slots are used in turn, so that a removed shard's is not used again soon.
  let slot = map.slotLast;
  const taken = new Set(map.shards.map((one) => one.slot));
  do slot = (slot + 1) % shardsMax;
  while (taken.has(slot));
  return changed(map, { shards: [...map.shards, { ...shard, slot }], slotLast: slot });
}

/** Undefined until every shard reports this map and feature level 2, and no prefix moves. */
export function unified(
  map: ShardMap,
  reports: readonly (Report | undefined)[],
): ShardMap | undefined {
  const isReady = (report: Report | undefined): report is Report =>
    report?.version === map.version && report.level >= featureLevel.recovery;
  if (map.version === 0 || map.move !== undefined || !reports.every(isReady)) return undefined;
  const last = Math.max(...reports.map(({ revision }) => revision));
  const unifiedAt = map.assignments.length > 0 ? last + 1 : 0;
  return changed(map, {
    isUnified: true,
    unifiedAt,
    shards: map.shards.map((shard, slot) => ({ ...shard, slot })),
    slotLast: map.shards.length - 1,
    revisionFloor: Math.max(last, unifiedAt),
  });
}

/** @throws ClusterError */
export function withoutShard(map: ShardMap, { id, name }: etcd.Shard): ShardMap {
  if (id === map.shards[0]?.id) throw invalid(`${name} is the root, which cannot be removed`);
  if (map.move?.from === id || map.move?.to === id) throw busy(map.move);
  const owned = assignedRanges(map).filter(({ shard }) => shard === id);
  if (owned.length === 0) {
    return changed(map, {
      shards: map.shards.filter((one) => one.id !== id),
      // Ranges may hide a prefix entirely. They are listed, since it differs from them.
      assignments: map.assignments.filter(({ shard }) => shard !== id),
      draining: map.draining.filter((one) => one !== id),
    });
  }
  const prefixes = owned.slice(0, 5).map((range) => describeRange(range));
  throw invalid(
    `${name} still owns ${prefixes.join(", ")}; run shard move for each, or add --drain. ` +
      "If it is lost, restore its backup; without one, shard remove --force gives up its keys",
  );
}

/** Each of its prefixes falls to the owner of the next shorter one. @throws ClusterError */
export function withoutLostShard(map: ShardMap, lost: etcd.Shard): ShardMap {
  const others = map.assignments.filter(({ shard }) => shard !== lost.id);
  // A move's prefix could change its owner under it.
  if (map.move !== undefined) throw busy(map.move);
  const assignments = others.filter((one) => {
    const outer = { ...map, ranges: [], assignments: others.filter((other) => other !== one) };
    return assignedTo(outer, latin1FromBytes(one.prefix)) !== one.shard;
  });
  const ranges = map.ranges.filter(({ shard }) => shard !== lost.id);
  return withoutShard({ ...map, assignments, ranges }, lost);
}

/** Ends the move without a new version. The prefix goes to `holder`, or stays with its source. */
export function withMoveEnded(map: ShardMap, holder: string | undefined): ShardMap {
  const { move } = map;
  if (move === undefined) return map;
  if (move.to === holder) return afterMove(map, move);
  return { ...map, move: undefined, failure: "one of the move's shards was given up as lost" };
}

/** The id of the other shard of the move that `shard` takes part in, if it does. */
export function partnerOf({ move }: ShardMap, { id }: etcd.Shard): string | undefined {
  if (move?.from === id) return move.to;
  return move?.to === id ? move.from : undefined;
}

export interface WantedMove {
  readonly range: KeyRange;
  /** An id. */
  readonly to: string;
}

/** @throws ClusterError */
export function moveAsked(map: ShardMap, request: etcd.ShardRequest): WantedMove {
  const { id: to } = shardNamed(map, request.shard);
  const { prefix, span } = request;
  const { prefixBytesMax } = replicaLimits;
  if (span === undefined && (prefix.length === 0 || prefix.length > prefixBytesMax)) {
    throw invalid(`a prefix has 1 to ${prefixBytesMax} bytes`);
  }
  if (span !== undefined && prefix.length > 0) throw invalid("name a prefix or a range, not both");
  const range = rangeOfMove(request);
  if (Math.max(range.from.length, range.to.length) > prefixBytesMax) {
    throw invalid(`the bounds of a range have at most ${prefixBytesMax} bytes`);
  }
  if (range.from >= range.to) throw invalid("a range must end after its first key");
  return { range, to };
}

/**
 * Begins to move the first part of the range that another shard has. Returns undefined if there is
 * none, and the map needs no change. @throws ClusterError
 */
export function withMove(map: ShardMap, { range, to }: WantedMove): ShardMap | undefined {
  if (map.move !== undefined) throw busy(map.move);
  if (to !== map.shards[0]?.id && isOverlapping(range, rootRange)) {
    const reserved = `the keys of storage deals, ${describeRange(rootRange)}`;
    const advice = "move the keys before and after them separately, with --end";
    throw invalid(
      `${describeRange(range)} overlaps ${reserved}, which stay on the root; ${advice}`,
    );
  }
  const whole = withAssigned(map, { ...range, shard: to });
  const { shardPrefixesMax } = replicaLimits;
  if (entriesOf(whole) > Math.max(shardPrefixesMax, entriesOf(map))) {
    throw invalid(`a shard map has at most ${shardPrefixesMax} prefixes and ranges`);
  }
  const source = assignedRanges(map).find((one) => one.shard !== to && isOverlapping(one, range));
  // The parts that have moved become one entry, and a prefix if they are one.
  const isTidier = entriesOf(whole) < entriesOf(map) || whole.ranges.length < map.ranges.length;
  if (source === undefined) return isTidier ? changed(whole, {}) : undefined;
  const part = {
    from: source.from > range.from ? source.from : range.from,
    to: source.to < range.to ? source.to : range.to,
  };
  const move = {
    number: map.version + 1,
    prefix: bytesFromLatin1(isPrefixRange(part) ? part.from : ""),
    span: spanFromRange(part),
    from: source.shard,
    to,
    failure: "",
  };
  return changed(map, { move, failure: "", draining: map.draining.filter((id) => id !== to) });
}

function entriesOf({ assignments, ranges }: ShardMap): number {
  return assignments.length + ranges.length;
}

/** The next map that follows from the last reports of a move's two shards, if any. */
export function afterReports(map: ShardMap, heard: Heard): ShardMap | undefined {
  const { move } = map;
  if (move === undefined) return undefined;
  const [source, target] = [heard.source, heard.target].map((report) =>
    report?.move === move.number ? report : undefined,
  );
  if (target?.isServing === true) return changed(afterMove(map, move), {});
  if (move.failure !== "") {
    const isEnded = isKept(move, { source, target });
    return isEnded ? changed(map, { move: undefined, failure: move.failure }) : undefined;
  }
  const failure = [source?.failure, target?.failure].find((one) => one !== undefined && one !== "");
  return failure === undefined ? undefined : changed(map, { move: { ...move, failure } });
}

/**
 * Whether the source of a cancelled move keeps the keys. One that has released them takes them
 * back, once the target has promised not to serve them. An older move's source never does.
 */
function isKept({ span }: etcd.ShardMove, { source, target }: Heard): boolean {
  if (span === undefined) return source?.hasReplica === false;
  return source?.isCancelled === true && (source.isServing || target?.isCancelled === true);
}

function afterMove(map: ShardMap, move: etcd.ShardMove): ShardMap {
  return { ...withAssigned(map, { ...rangeOfMove(move), shard: move.to }), move: undefined };
}

function busy(move: etcd.ShardMove): ClusterError {
  const orForce = "if one of its two shards is lost for good, remove that one with --force";
  return new ClusterError(
    "SHARD_BUSY",
    `${describeRange(rangeOfMove(move))} is moving; wait until it has arrived, or, ${orForce}`,
  );
}
