/** Reads and changes which shard a map assigns keys to. Ranges take precedence over prefixes. */
import { bytesFromLatin1, compareBytes, latin1FromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { storagePrefix } from "@pyralog/chain/modules";
import { endless, isInside, type KeyRange } from "#cluster/mvcc";
import { describePrefix, rangeOfPrefix } from "./replica.ts";

export interface AssignedRange extends KeyRange {
  /** An id. */
  readonly shard: string;
}

/** The keys from `from` up to the next segment belong to `shard`; `prefix` is their longest. */
export interface Segment {
  readonly from: string;
  readonly prefix: string;
  readonly shard: string;
}

/** Storage deal keys must stay on the root shard, whose nodes answer audits from local data. */
export const rootRange: KeyRange = rangeOfPrefix(storagePrefix);

export function rangeFromSpan({ key, end }: etcd.KeySpan): KeyRange {
  return { from: latin1FromBytes(key), to: end.length === 0 ? endless : latin1FromBytes(end) };
}

export function spanFromRange({ from, to }: KeyRange): etcd.KeySpan {
  return { key: bytesFromLatin1(from), end: bytesFromLatin1(to === endless ? "" : to) };
}

export function rangeOfMove({ span, prefix }: Pick<etcd.ShardMove, "span" | "prefix">): KeyRange {
  return span === undefined ? rangeOfPrefix(latin1FromBytes(prefix)) : rangeFromSpan(span);
}

export function isPrefixRange({ from, to }: KeyRange): boolean {
  return from !== "" && rangeOfPrefix(from).to === to;
}

/** For messages: the prefix, or `[start, end)`. */
export function describeRange(range: KeyRange): string {
  const [from, to] = [range.from, range.to].map((key) => describePrefix({ key }));
  return isPrefixRange(range) ? `${from}` : `[${from}, ${range.to === endless ? "" : to})`;
}

export function isOverlapping(one: KeyRange, other: KeyRange): boolean {
  return one.from < other.to && other.from < one.to;
}

/** The id of the shard that the map assigns a key to. */
export function assignedTo(map: etcd.ShardMap, key: string): string {
  const found =
    rangesOf(map).find((range) => isInside(range, key)) ??
    map.assignments.findLast(({ prefix }) => key.startsWith(latin1FromBytes(prefix)));
  return found?.shard ?? map.shards[0]?.id ?? "";
}

/** All keys in order, cut wherever their shard changes. */
export function assignedRanges(map: etcd.ShardMap): readonly AssignedRange[] {
  const segments = segmentsOf(map);
  return joined(
    segments.map(({ from, shard }, at) => ({ from, to: segments[at + 1]?.from ?? endless, shard })),
  );
}

/** Gives the keys to the shard, as a prefix if they are one. Keeps the version. */
export function withAssigned(map: etcd.ShardMap, given: AssignedRange): etcd.ShardMap {
  const { from, to, shard } = given;
  const assignments = map.assignments.filter(({ prefix }) => {
    const inner = rangeOfPrefix(latin1FromBytes(prefix));
    return inner.from < from || inner.to > to;
  });
  const outer = assignedTo({ ...map, assignments, ranges: [] }, from);
  if (isPrefixRange(given) && outer !== shard) {
    assignments.push({ prefix: bytesFromLatin1(from), shard });
    assignments.sort((one, other) => compareBytes(one.prefix, other.prefix));
  }
  const others = rangesOf(map);
  const wanted = [
    ...others.map((one) => ({ ...one, to: one.to < from ? one.to : from })),
    given,
    ...others.map((one) => ({ ...one, from: one.from > to ? one.from : to })),
  ].filter((one) => one.from < one.to);
  const byPrefix = assignedRanges({ ...map, assignments, ranges: [] });
  const isImplied = (range: AssignedRange): boolean =>
    byPrefix.some(
      (one) => one.shard === range.shard && one.from <= range.from && range.to <= one.to,
    );
  const ranges = joined(wanted)
    .filter((range) => !isImplied(range))
    .map((range) => ({ ...spanFromRange(range), shard: range.shard }));
  return { ...map, assignments, ranges };
}

/** `override` takes precedence over the map. */
export function segmentsOf(map: etcd.ShardMap, override?: AssignedRange): readonly Segment[] {
  const owners = new Map(map.assignments.map((one) => [latin1FromBytes(one.prefix), one.shard]));
  owners.set("", map.shards[0]?.id ?? "");
  const ranges = [...(override === undefined ? [] : [override]), ...rangesOf(map)];
  const bounds = [...[...owners.keys()].map((prefix) => rangeOfPrefix(prefix)), ...ranges]
    .flatMap(({ from, to }) => [from, to])
    .filter((bound) => bound !== endless);
  return [...new Set(bounds)].toSorted().map((from) => {
    let prefix = from;
    while (!owners.has(prefix)) prefix = prefix.slice(0, -1);
    const shard = ranges.find((range) => isInside(range, from))?.shard ?? owners.get(prefix);
    return { from, prefix, shard: shard ?? "" };
  });
}

function rangesOf({ ranges }: etcd.ShardMap): readonly AssignedRange[] {
  return ranges.map((range) => ({ ...rangeFromSpan(range), shard: range.shard }));
}

/** Joins neighbours of one shard. */
function joined(sorted: readonly AssignedRange[]): readonly AssignedRange[] {
  const ranges: AssignedRange[] = [];
  for (const range of sorted) {
    const last = ranges.at(-1);
    if (last?.shard !== range.shard || last.to !== range.from) ranges.push(range);
    else ranges[ranges.length - 1] = { ...last, to: range.to };
  }
  return ranges;
}
