/** etcd's Range reads. Each is fixed to a revision, so it can pause while writes continue. */
import { compareBytes, emptyBytes, finish, type Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClusterError } from "./errors.ts";
import { isSingle, keyRange, type KeyRange } from "./key-range.ts";
import { sortInSteps } from "./sort-in-steps.ts";
import type { Place, Row } from "./version-records.ts";
import { gapEnd } from "./table-state.ts";
import { keysPerStep, type Versions } from "./versions.ts";

export interface RangeRead {
  readonly request: etcd.RangeRequest;
  readonly range: KeyRange;
  /** The read sees the versions before this position. */
  readonly before: Place;
}

/** Past these a sorted read throws ClusterError `SORT_TOO_LARGE`. */
interface SortLimits {
  readonly sortedKeysMax: number;
  readonly sortedValueBytesMax: number;
}

interface LimitedRead extends RangeRead {
  readonly sortLimits?: SortLimits;
}

export interface CountedRead extends RangeRead {
  /** Precomputed for a read of the current state; otherwise the read sees a complete revision. */
  readonly count: number | undefined;
}

/** Yields the versions to return, in order, and returns whether the limit left some out. */
export type Selection = Generator<readonly Row[], boolean>;

/** A sorted read with a limit trims its candidates whenever it has this many extra. */
const surplusMax = 256;
const rankBytes = 6;
const unlimited: SortLimits = { sortedKeysMax: Infinity, sortedValueBytesMax: Infinity };

/** Checks that the revision is readable; zero or less means the current one. */
export function checkRevision(
  versions: Pick<Versions, "revision" | "compactRevision" | "gaps">,
  revision: bigint,
): ClusterError | undefined {
  if (revision > BigInt(versions.revision)) return new ClusterError("REVISION_FUTURE");
  const isGone = revision > 0n && revision < BigInt(versions.compactRevision);
  const isDropped = gapEnd(versions.gaps, Number(revision)) !== undefined;
  return isGone || isDropped ? new ClusterError("REVISION_COMPACTED") : undefined;
}

/** A request without a revision reads at `now`. The revision must already be checked. */
export function createRead(request: etcd.RangeRequest, now: Place): RangeRead {
  const { key, rangeEnd, revision } = request;
  const before = revision > 0n ? { main: Number(revision) + 1, sub: 0 } : now;
  return { request, range: keyRange(key, rangeEnd), before };
}

/** Call before any further write. */
export function withCount(versions: Versions, { request, range, before }: RangeRead): CountedRead {
  if (isSingle(range)) {
    const row = versions.history(range.from)?.rowBefore(before);
    return { request, range, before, count: row === undefined ? 0 : 1 };
  }
  const { main, sub } = versions.present;
  const isPresent = before.main === main && before.sub === sub;
  return { request, range, before, count: isPresent ? versions.count(range) : undefined };
}

/** @yields while it counts at a past revision */
export function* countOf(versions: Versions, { count, range, before }: CountedRead): Work<bigint> {
  return BigInt(count ?? (yield* versions.countAt(range, before.main - 1)));
}

/** Builds the response synchronously, for small reads. The revision must already be checked. */
export function rangeResponse(versions: Versions, request: etcd.RangeRequest): etcd.RangeResponse {
  return responseOf(versions, createRead(request, versions.present));
}

export function responseOf(versions: Versions, read: RangeRead): etcd.RangeResponse {
  const count = finish(countOf(versions, withCount(versions, read)));
  return { header: undefined, ...recordsOf(versions, read), count };
}

/** As `responseOf`, without the count. */
export function recordsOf(
  versions: Versions,
  read: RangeRead,
): Pick<etcd.RangeResponse, "kvs" | "more"> {
  const kvs: etcd.KeyValue[] = [];
  for (const selection = select(versions, read); ;) {
    const step = selection.next();
    if (step.done === true) {
      return { kvs: read.request.keysOnly ? kvs.map(withoutValue) : kvs, more: step.value };
    }
    for (const row of step.value) kvs.push(versions.read({ row }));
  }
}

export function withoutValue(record: etcd.KeyValue): etcd.KeyValue {
  return { ...record, value: emptyBytes };
}

/** @yields a batch of versions after each step of work; it may be empty */
export function* select(versions: Versions, read: LimitedRead): Selection {
  const { request } = read;
  if (request.countOnly) return false;
  const limit = request.limit > 0n ? Number(request.limit) : Number.POSITIVE_INFINITY;
  const isReversed = request.sortOrder === etcd.sortOrder.descend;
  const batches =
    request.sortTarget === etcd.sortTarget.key
      ? matches(versions, { read, isReversed })
      : // Select one extra row to learn whether there are more.
        inBatches(inRankOrder(versions, { read, max: limit + 1 }));
  let left = limit;
  for (const rows of batches) {
    yield rows.length > left ? rows.slice(0, left) : rows;
    left -= rows.length;
    if (left < 0) return true;
  }
  return false;
}

function* inBatches(work: Work<readonly Row[]>): Generator<readonly Row[], undefined> {
  let step = work.next();
  for (; step.done !== true; step = work.next()) yield [];
  const rows = step.value;
  for (let at = 0; at < rows.length; at += keysPerStep) yield rows.slice(at, at + keysPerStep);
}

interface Search {
  readonly read: LimitedRead;
  readonly max: number;
}

interface Ranked {
  readonly row: Row;
  readonly number: number;
  readonly value: Uint8Array;
}

/**
 * Ties stay in key order. The default order is ascending.
 * @yields between batches of keys, and while it sorts
 */
function* inRankOrder(versions: Versions, { read, max }: Search): Work<readonly Row[]> {
  const { request } = read;
  const sign = request.sortOrder === etcd.sortOrder.descend ? -1 : 1;
  const compare = (one: Ranked, other: Ranked): number =>
    sign *
    (one.number === other.number
      ? compareBytes(one.value, other.value)
      : one.number - other.number);
  // As in etcd, a request with neither order nor filter is cut to its limit before it is sorted.
  const isCutFirst = request.sortOrder === etcd.sortOrder.none && !isFiltered(request);
  const { sortedKeysMax, sortedValueBytesMax } = read.sortLimits ?? unlimited;
  const trimmedAt = Math.min(2 * max, 1.25 * sortedKeysMax) + surplusMax;
  let [ranked, valueBytes]: [Ranked[], number] = [[], 0];
  for (const batch of matches(versions, { read, isReversed: false })) {
    const added = batch.map((row) => rankOf(versions, { row, request }));
    ranked.push(...added);
    valueBytes += valueBytesOf(added);
    if (Math.min(ranked.length, max - 1) > sortedKeysMax) throw new ClusterError("SORT_TOO_LARGE");
    if (isCutFirst && ranked.length >= max) break;
    if (ranked.length >= trimmedAt || valueBytes > 1.25 * sortedValueBytesMax) {
      ranked = (yield* sortInSteps(ranked, compare)).slice(0, max);
      valueBytes = valueBytesOf(ranked);
      if (valueBytes > sortedValueBytesMax) throw new ClusterError("SORT_TOO_LARGE");
    }
    yield;
  }
  const sorted = yield* sortInSteps(isCutFirst ? ranked.slice(0, max) : ranked, compare);
  return sorted.slice(0, max).map(({ row }) => row);
}

function valueBytesOf(ranked: readonly Ranked[]): number {
  return ranked.reduce((sum, { value }) => sum + value.length, 0);
}

function rankOf(
  versions: Versions,
  { row, request }: { readonly row: Row; readonly request: etcd.RangeRequest },
): Ranked {
  const { sortTarget } = request;
  const { version, create, mod } = etcd.sortTarget;
  const value = emptyBytes;
  if (sortTarget === version) return { row, number: row.count, value };
  if (sortTarget === create) return { row, number: row.created, value };
  if (sortTarget === mod) return { row, number: row.main, value };
  return rankOfValue(row, versions.read({ row }).value);
}

/** Packs the value's first bytes into a number, which decides most comparisons. */
function rankOfValue(row: Row, value: Uint8Array): Ranked {
  let number = 0;
  for (let at = 0; at < rankBytes; at++) number = 256 * number + (value[at] ?? 0);
  return { row, number, value };
}

/** @yields the versions that the read sees and its filters pass, a batch of keys at a time */
function* matches(
  versions: Versions,
  { read, isReversed }: { readonly read: RangeRead; readonly isReversed: boolean },
): Generator<readonly Row[], undefined> {
  const { request, range, before } = read;
  const hasFilter = isFiltered(request);
  for (const batch of versions.batches(range, isReversed)) {
    const passed: Row[] = [];
    for (const history of batch) {
      const row = history.rowBefore(before);
      if (row !== undefined && (!hasFilter || passes(row, request))) passed.push(row);
    }
    yield passed;
  }
}

export function isFiltered(request: etcd.RangeRequest): boolean {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  return (minModRevision | maxModRevision | minCreateRevision | maxCreateRevision) !== 0n;
}

function passes({ main, created }: Row, request: etcd.RangeRequest): boolean {
  return (
    isWithin(main, [request.minModRevision, request.maxModRevision]) &&
    isWithin(created, [request.minCreateRevision, request.maxCreateRevision])
  );
}

/** Zero means no bound. */
function isWithin(revision: number, [min, max]: readonly [bigint, bigint]): boolean {
  return (min === 0n || revision >= min) && (max === 0n || revision <= max);
}
