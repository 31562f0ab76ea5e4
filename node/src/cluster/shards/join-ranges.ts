/** Answers a Range over several shards from the responses of its pieces, as one store would. */
import { compareBytes, type Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { isFiltered, sortInSteps, withoutValue } from "#cluster/mvcc";

/** What to ask of each piece, apart from its keys. */
export function pieceRequest(request: etcd.RangeRequest): etcd.RangeRequest {
  const { sortTarget, limit } = request;
  const keysOnly = request.keysOnly && sortTarget !== etcd.sortTarget.value;
  if (!isCutFirst(request)) return { ...request, keysOnly };
  return { ...request, keysOnly, sortTarget: etcd.sortTarget.key, limit: limit + 1n };
}

/**
 * The pieces are in key order.
 * @yields while it sorts
 */
export function* joinRanges(
  request: etcd.RangeRequest,
  pieces: readonly etcd.RangeResponse[],
): Work<etcd.RangeResponse> {
  const limit = request.limit > 0n ? Number(request.limit) : Number.POSITIVE_INFINITY;
  const sign = request.sortOrder === etcd.sortOrder.descend ? -1 : 1;
  const isByKey = request.sortTarget === etcd.sortTarget.key;
  const found = (isByKey && sign < 0 ? pieces.toReversed() : pieces).flatMap(({ kvs }) => kvs);
  const candidates = isCutFirst(request) ? found.slice(0, limit + 1) : found;
  const sorted = isByKey
    ? candidates
    : yield* sortInSteps(candidates, (one, other) => sign * compare(request, [one, other]));
  const kvs = sorted.slice(0, limit);
  return {
    header: undefined,
    kvs: request.keysOnly ? kvs.map(withoutValue) : kvs,
    more: found.length > limit || pieces.some(({ more }) => more),
    count: pieces.reduce((sum, { count }) => sum + count, 0n),
  };
}

/** As in etcd, a request with neither order nor filter is cut to its limit before it is sorted. */
function isCutFirst(request: etcd.RangeRequest): boolean {
  const { sortTarget, sortOrder, limit } = request;
  const isSorted = sortTarget !== etcd.sortTarget.key && sortOrder === etcd.sortOrder.none;
  return isSorted && limit > 0n && limit < 2n ** 53n && !isFiltered(request);
}

function compare(
  { sortTarget }: etcd.RangeRequest,
  [one, other]: readonly [etcd.KeyValue, etcd.KeyValue],
): number {
  const { version, create, mod } = etcd.sortTarget;
  if (sortTarget === version) return Number(one.version - other.version);
  if (sortTarget === create) return Number(one.createRevision - other.createRevision);
  if (sortTarget === mod) return Number(one.modRevision - other.modRevision);
  return compareBytes(one.value, other.value);
}
