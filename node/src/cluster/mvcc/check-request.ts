/** Stateless request checks, run before a request is logged. The limits are etcd's defaults. */
import { bytesFromText, finish, latin1FromBytes, type Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClusterError, type ClusterErrorCode } from "./errors.ts";
import { keyRange, type KeyRange } from "./key-range.ts";
import { sortInSteps } from "./sort-in-steps.ts";
import { revisionLimits } from "./store/watch-reading.ts";
import { watchedRange } from "./watches.ts";

export const requestLimits = {
  operationsMax: 128,
  requestBytesMax: 1_572_864,
  responseBytesMax: 1024 * 1024 * 1024,
  /** A range that is not sorted by key is sorted in memory; by value, with its values. */
  sortedKeysMax: 10_000_000,
  sortedValueBytesMax: 1024 * 1024 * 1024,
  ...revisionLimits,
  /** For a user or role name, a grant's prefix, a split key and a peer URL. etcd has none. */
  nameBytesMax: 4096,
  /** For a role with its permissions, or a user with its roles: each is one table entry. */
  authRecordBytesMax: 4 * 1024 * 1024,
  /** Leases stay in memory, unlike their keys. etcd has no limit. */
  leasesMax: 1_000_000,
} as const;

/** Checks the names that a request would store. A longer name that exists can still be removed. */
export function checkProposal(
  request: Partial<etcd.InternalRaftRequest>,
): ClusterError | undefined {
  const { authUserAdd, authRoleAdd, changeGrant } = request;
  const prefix = changeGrant?.isRevoked === false ? changeGrant.grant.prefix : undefined;
  const name = authUserAdd?.name ?? authRoleAdd?.name ?? prefix;
  return name === undefined ? undefined : checkName(name);
}

export function checkName(name: string | Uint8Array): ClusterError | undefined {
  const { length } = typeof name === "string" ? bytesFromText(name) : name;
  return refuseIf(length > requestLimits.nameBytesMax, "NAME_TOO_LONG");
}

/** Checks the size of an encoded request, allowing for its framing. */
export function checkRequestBytes(
  length: number,
  bytesMax: number = requestLimits.requestBytesMax,
): ClusterError | undefined {
  return refuseIf(length > bytesMax, "REQUEST_TOO_LARGE");
}

const sortOrders: ReadonlySet<number> = new Set(Object.values(etcd.sortOrder));
const sortTargets: ReadonlySet<number> = new Set(Object.values(etcd.sortTarget));

export function checkRangeRequest(request: etcd.RangeRequest): ClusterError | undefined {
  const { key, sortOrder, sortTarget } = request;
  const isSortable = sortOrders.has(sortOrder) && sortTargets.has(sortTarget);
  return refuseIf(key.length === 0, "KEY_EMPTY") ?? refuseIf(!isSortable, "SORT_OPTION_INVALID");
}

export function checkPutRequest(request: etcd.PutRequest): ClusterError | undefined {
  const { key, value, ignoreValue, lease, ignoreLease } = request;
  return (
    refuseIf(key.length === 0, "KEY_EMPTY") ??
    refuseIf(ignoreValue && value.length > 0, "VALUE_PROVIDED") ??
    refuseIf(ignoreLease && lease !== 0n, "LEASE_PROVIDED")
  );
}

export function checkDeleteRangeRequest(
  request: etcd.DeleteRangeRequest,
): ClusterError | undefined {
  return refuseIf(request.key.length === 0, "KEY_EMPTY");
}

/** Rejects a watch whose range is empty. */
export function checkWatchRequest(request: etcd.WatchCreateRequest): ClusterError | undefined {
  const { from, to } = watchedRange(request);
  return refuseIf(from >= to, "WATCH_RANGE_EMPTY");
}

/** Synchronous, for a transaction that is known to be small. */
export function checkTxnRequest(
  request: etcd.TxnRequest,
  operationsMax: number = requestLimits.operationsMax,
): ClusterError | undefined {
  return finish(checkTxnInSteps(request, operationsMax));
}

/** @yields every few hundred operations */
export function* checkTxnInSteps(
  request: etcd.TxnRequest,
  operationsMax: number = requestLimits.operationsMax,
): Work<ClusterError | undefined> {
  const error = yield* checkParts(request, { operationsMax, progress: { operations: 0 } });
  return error ?? refuseIf(yield* hasDuplicateWrites(request), "KEY_DUPLICATE");
}

const operationsPerStep = 512;

/** @yields as `checkTxnInSteps` */
function* checkParts(
  { compare, success, failure }: etcd.TxnRequest,
  { operationsMax, progress }: { operationsMax: number; progress: { operations: number } },
): Work<ClusterError | undefined> {
  const length = Math.max(compare.length, success.length, failure.length);
  if (length > operationsMax) return new ClusterError("OPERATIONS_TOO_MANY");
  if (compare.some(({ key }) => key.length === 0)) return new ClusterError("KEY_EMPTY");
  // A nested transaction gets only what remains of the outer one's limit.
  const inside = { operationsMax: operationsMax - length, progress };
  for (const operation of [...success, ...failure]) {
    const { requestTxn } = operation;
    const error =
      checkOperation(operation) ?? (requestTxn && (yield* checkParts(requestTxn, inside)));
    if (error !== undefined) return error;
    if (++progress.operations % operationsPerStep === 0) yield;
  }
  return undefined;
}

function checkOperation(operation: etcd.RequestOp): ClusterError | undefined {
  const { requestRange, requestPut, requestDeleteRange, requestTxn } = operation;
  // The codec has no `oneof`, and a second request would escape the checks of the first.
  const requests = [requestRange, requestPut, requestDeleteRange, requestTxn];
  if (requests.filter((request) => request !== undefined).length > 1) {
    return new ClusterError("OPERATION_AMBIGUOUS");
  }
  if (requestRange !== undefined) return checkRangeRequest(requestRange);
  if (requestPut !== undefined) return checkPutRequest(requestPut);
  if (requestDeleteRange !== undefined) return checkDeleteRangeRequest(requestDeleteRange);
  return refuseIf(requestTxn === undefined, "KEY_NOT_FOUND");
}

/** A put's key, or a deletion's range. */
type Write = string | KeyRange;

/**
 * The writes from `start` to `end`, ordered so that an earlier one forbids a later put: deletions,
 * nested transactions, puts. As in etcd, a nested transaction may delete a key that an earlier one
 * put.
 */
interface Branch {
  readonly start: number;
  readonly end: number;
  readonly inner: readonly Branches[];
}
type Branches = readonly [Branch, Branch];

const writesPerStep = 512;

/**
 * Whether one run may put a key twice, or put and delete it. O(n log² n) at any depth of nesting.
 * @yields every few hundred writes
 */
function* hasDuplicateWrites(request: etcd.TxnRequest): Work<boolean> {
  const listing = { writes: [], steps: 0 };
  const branches = yield* branchesOf(request, listing);
  const writes: readonly Write[] = listing.writes;
  const puts = writes.filter((write) => typeof write === "string");
  if (puts.length === 0 || writes.length === 1) return false;
  const keys = yield* sortInSteps(puts, (one, other) => (one < other ? -1 : Number(one > other)));
  return yield* new Search(writes, keys).conflictsIn(branches);
}

interface Listing {
  readonly writes: Write[];
  steps: number;
}

function* branchesOf({ success, failure }: etcd.TxnRequest, listing: Listing): Work<Branches> {
  return [yield* branchOf(success, listing), yield* branchOf(failure, listing)];
}

function* branchOf(operations: readonly etcd.RequestOp[], listing: Listing): Work<Branch> {
  const { writes } = listing;
  const start = writes.length;
  const inner: Branches[] = [];
  for (const { requestDeleteRange: deletion } of operations) {
    if (deletion !== undefined) writes.push(keyRange(deletion.key, deletion.rangeEnd));
    if (++listing.steps % writesPerStep === 0) yield;
  }
  for (const { requestTxn } of operations) {
    if (requestTxn === undefined) continue;
    const [one, other] = yield* branchesOf(requestTxn, listing);
    if (other.end > one.start) inner.push([one, other]);
  }
  for (const { requestPut } of operations) {
    if (requestPut !== undefined) writes.push(latin1FromBytes(requestPut.key));
    if (++listing.steps % writesPerStep === 0) yield;
  }
  return { start, end: writes.length, inner };
}

class Search {
  readonly #writes: readonly Write[];
  /** The keys of all puts, sorted. */
  readonly #keys: readonly string[];
  /** A Fenwick tree: the sum up to a key's rank is the number of earlier writes that cover it. */
  readonly #tree: number[];
  #steps = 0;

  constructor(writes: readonly Write[], keys: readonly string[]) {
    this.#writes = writes;
    this.#keys = keys;
    this.#tree = keys.map(() => 0);
  }

  /**
   * Only one branch runs, so the smaller one's writes are undone while the other is searched.
   * @yields every few hundred writes
   */
  *conflictsIn([one, other]: Branches): Work<boolean> {
    const isSmaller = one.end - one.start < other.end - other.start;
    const [smaller, larger] = isSmaller ? [one, other] : [other, one];
    if (yield* this.#conflictsInBranch(smaller)) return true;
    yield* this.#markAll(smaller, -1);
    if (yield* this.#conflictsInBranch(larger)) return true;
    yield* this.#markAll(smaller, 1);
    return false;
  }

  *#conflictsInBranch({ start, end, inner }: Branch): Work<boolean> {
    for (let [at, next] = [start, 0]; at < end;) {
      const branches = inner[next];
      if (branches?.[0].start === at) {
        if (yield* this.conflictsIn(branches)) return true;
        [at, next] = [branches[1].end, next + 1];
        continue;
      }
      const write = this.#writes[at++] ?? "";
      if (typeof write === "string" && this.#isCovered(write)) return true;
      this.#mark(write, 1);
      if (++this.#steps % writesPerStep === 0) yield;
    }
    return false;
  }

  *#markAll({ start, end }: Branch, change: number): Work<void> {
    for (let at = start; at < end; at++) {
      this.#mark(this.#writes[at] ?? "", change);
      if (++this.#steps % writesPerStep === 0) yield;
    }
  }

  #mark(write: Write, change: number): void {
    const from = this.#rankOf(typeof write === "string" ? write : write.from);
    const to = typeof write === "string" ? from + 1 : this.#rankOf(write.to);
    if (from >= to) return;
    this.#add(from, change);
    this.#add(to, -change);
  }

  #add(rank: number, change: number): void {
    const tree = this.#tree;
    for (let at = rank; at < tree.length; at |= at + 1) tree[at] = (tree[at] ?? 0) + change;
  }

  #isCovered(key: string): boolean {
    let sum = 0;
    for (let at = this.#rankOf(key); at >= 0; at = (at & (at + 1)) - 1) sum += this.#tree[at] ?? 0;
    return sum > 0;
  }

  /** The number of keys that sort before `key`. */
  #rankOf(key: string): number {
    let [low, high] = [0, this.#keys.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#keys[middle] ?? "") < key) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function refuseIf(isRefused: boolean, code: ClusterErrorCode): ClusterError | undefined {
  return isRefused ? new ClusterError(code) : undefined;
}
