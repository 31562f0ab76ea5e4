/** How the root changes the shard map. Pure: each function returns the next version. */
import { compareBytes, latin1FromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { ClusterError, featureLevel } from "#cluster/mvcc";
import { assignedTo, describePrefix, isReservedForRoot, replicaLimits } from "#cluster/replicas";
import type { Report } from "./messages.ts";

type ShardMap = etcd.ShardMap;

/** SQL results use this name for the root, whatever its own. */
const rootName = "root";

export const invalid = (detail: string): ClusterError => new ClusterError("SHARD_INVALID", detail);
const shown = (prefix: Uint8Array): string => describePrefix({ key: latin1FromBytes(prefix) });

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
  const isOwner = known?.assignments.some((one) => one.shard === shard.id) === true;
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
  const owned = map.assignments.filter(({ shard }) => shard === id);
  if (owned.length === 0)
    return changed(map, { shards: map.shards.filter((one) => one.id !== id) });
  const prefixes = owned.slice(0, 5).map(({ prefix }) => shown(prefix));
  throw invalid(
    `${name} still owns ${prefixes.join(", ")}; run shard move for each prefix first. ` +
      "If it is lost, restore its backup; without one, shard remove --force gives up its keys",
  );
}

/** Each of its prefixes falls to the owner of the next shorter one. @throws ClusterError */
export function withoutLostShard(map: ShardMap, lost: etcd.Shard): ShardMap {
  const others = map.assignments.filter(({ shard }) => shard !== lost.id);
  // A move's prefix could change its owner under it.
  if (map.move !== undefined) throw busy(map.move);
  const assignments = others.filter((one) => {
    const outer = { ...map, assignments: others.filter((other) => other !== one) };
    return assignedTo(outer, latin1FromBytes(one.prefix)) !== one.shard;
  });
  return withoutShard({ ...map, assignments }, lost);
}

/** Ends the move without a new version. The prefix goes to `holder`, or stays with its source. */
export function withMoveEnded(map: ShardMap, holder: string | undefined): ShardMap {
  const { move } = map;
  if (move === undefined) return map;
  if (move.to === holder)
    return { ...map, move: undefined, assignments: assignmentsAfter(map, move) };
  return { ...map, move: undefined, failure: "one of the move's shards was given up as lost" };
}

/** The id of the other shard of the move that `shard` takes part in, if it does. */
export function partnerOf({ move }: ShardMap, { id }: etcd.Shard): string | undefined {
  if (move?.from === id) return move.to;
  return move?.to === id ? move.from : undefined;
}

/** Returns undefined if the shard owns the prefix already. @throws ClusterError */
export function withMove(
  map: ShardMap,
  { prefix, to }: Pick<etcd.ShardMove, "prefix" | "to">,
): ShardMap | undefined {
  const { prefixBytesMax, shardPrefixesMax } = replicaLimits;
  if (prefix.length === 0 || prefix.length > prefixBytesMax) {
    throw invalid(`a prefix has 1 to ${prefixBytesMax} bytes`);
  }
  if (map.move !== undefined) throw busy(map.move);
  const key = latin1FromBytes(prefix);
  if (isReservedForRoot(key)) throw invalid(`${shown(prefix)} overlaps the keys of storage deals`);
  const from = assignedTo(map, key);
  const inner = map.assignments.find(
    (one) => one.prefix.length > prefix.length && latin1FromBytes(one.prefix).startsWith(key),
  );
  if (inner !== undefined) {
    const [there, here] = [inner.shard, from].map((id) => shardNamed(map, id).name);
    const part = shown(inner.prefix);
    throw invalid(`${shown(prefix)} is split: ${part} is on ${there}; move that to ${here} first`);
  }
  if (from === to) return undefined;
  const move = { number: map.version + 1, prefix, from, to, failure: "" };
  if (assignmentsAfter(map, move).length > shardPrefixesMax) {
    throw invalid(`a shard map has at most ${shardPrefixesMax} prefixes`);
  }
  return changed(map, { move, failure: "" });
}

/** The next map that follows from the last reports of a move's two shards, if any. */
export function afterReports(
  map: ShardMap,
  heard: { readonly source?: Report | undefined; readonly target?: Report | undefined },
): ShardMap | undefined {
  const { move } = map;
  if (move === undefined) return undefined;
  const [source, target] = [heard.source, heard.target].map((report) =>
    report?.move === move.number ? report : undefined,
  );
  if (target?.isServing === true) {
    return changed(map, { assignments: assignmentsAfter(map, move), move: undefined });
  }
  if (move.failure !== "") {
    // Without its replica the source can no longer release the prefix.
    const isKept = source?.hasReplica === false;
    return isKept ? changed(map, { move: undefined, failure: move.failure }) : undefined;
  }
  const failure = [source?.failure, target?.failure].find((one) => one !== undefined && one !== "");
  return failure === undefined ? undefined : changed(map, { move: { ...move, failure } });
}

/** A prefix is listed only if it would otherwise belong to another shard. */
function assignmentsAfter(map: ShardMap, { prefix, to }: etcd.ShardMove): ShardMap["assignments"] {
  const assignments = map.assignments.filter((one) => compareBytes(one.prefix, prefix) !== 0);
  if (assignedTo({ ...map, assignments }, latin1FromBytes(prefix)) === to) return assignments;
  return [...assignments, { prefix, shard: to }].toSorted((one, other) =>
    compareBytes(one.prefix, other.prefix),
  );
}

function busy({ prefix }: etcd.ShardMove): ClusterError {
  const orForce = "if one of its two shards is lost for good, remove that one with --force";
  return new ClusterError(
    "SHARD_BUSY",
    `${shown(prefix)} is moving; wait until it has arrived, or, ${orForce}`,
  );
}
