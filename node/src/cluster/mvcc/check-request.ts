/**
 * What a request must fulfil whatever the state: checked where it comes in, before it reaches the
 * log. Limits are those that etcd has unless told otherwise.
 */
import { bytesFromText, latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClusterError, type ClusterErrorCode } from "./errors.ts";
import { keyRange } from "./key-range.ts";
import { RangeUnion } from "./range-union.ts";
import { watchedRange } from "./watches.ts";

export const requestLimits = {
  operationsMax: 128,
  requestBytesMax: 1_572_864,
  responseBytesMax: 1024 * 1024 * 1024,
  /** Of a user or role name, a grant's prefix, a split key and a peer URL. etcd has none. */
  nameBytesMax: 4096,
  /** Of a role with its permissions, or a user with its roles: each is one table entry. */
  authRecordBytesMax: 4 * 1024 * 1024,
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

/** An encoded request, with the room that its frame takes. */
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

/** A watch that can never see a key ends at once. */
export function checkWatchRequest(request: etcd.WatchCreateRequest): ClusterError | undefined {
  const { from, to } = watchedRange(request);
  return refuseIf(from >= to, "WATCH_RANGE_EMPTY");
}

export function checkTxnRequest(
  request: etcd.TxnRequest,
  operationsMax: number = requestLimits.operationsMax,
): ClusterError | undefined {
  return checkParts(request, operationsMax) ?? checkBranches(request);
}

function checkParts(request: etcd.TxnRequest, operationsMax: number): ClusterError | undefined {
  const { compare, success, failure } = request;
  const length = Math.max(compare.length, success.length, failure.length);
  if (length > operationsMax) return new ClusterError("OPERATIONS_TOO_MANY");
  if (compare.some(({ key }) => key.length === 0)) return new ClusterError("KEY_EMPTY");
  for (const operation of [...success, ...failure]) {
    const error = checkOperation(operation, operationsMax - length);
    if (error !== undefined) return error;
  }
  return undefined;
}

/** A transaction inside may only have what the outer one has left. */
function checkOperation(
  operation: etcd.RequestOp,
  operationsMax: number,
): ClusterError | undefined {
  const { requestRange, requestPut, requestDeleteRange, requestTxn } = operation;
  // The codec has no `oneof`, and a second request would escape the checks of the first.
  const requests = [requestRange, requestPut, requestDeleteRange, requestTxn];
  if (requests.filter((request) => request !== undefined).length > 1) {
    return new ClusterError("OPERATION_AMBIGUOUS");
  }
  if (requestRange !== undefined) return checkRangeRequest(requestRange);
  if (requestPut !== undefined) return checkPutRequest(requestPut);
  if (requestDeleteRange !== undefined) return checkDeleteRangeRequest(requestDeleteRange);
  if (requestTxn !== undefined) return checkParts(requestTxn, operationsMax);
  return new ClusterError("KEY_NOT_FOUND");
}

/** What one branch writes, or could write inside. */
interface Writes {
  readonly puts: Set<string>;
  readonly deletions: RangeUnion;
}

function checkBranches({ success, failure }: etcd.TxnRequest): ClusterError | undefined {
  const isUnique = writesOf(success) !== undefined && writesOf(failure) !== undefined;
  return refuseIf(!isUnique, "KEY_DUPLICATE");
}

/**
 * Nothing where a key is put twice, or put and deleted. As in etcd one case goes through: a
 * transaction inside may delete what another before it has put.
 */
function writesOf(operations: readonly etcd.RequestOp[]): Writes | undefined {
  const writes: Writes = { puts: new Set(), deletions: new RangeUnion() };
  for (const { requestDeleteRange } of operations) {
    if (requestDeleteRange === undefined) continue;
    writes.deletions.add(keyRange(requestDeleteRange.key, requestDeleteRange.rangeEnd));
  }
  for (const { requestTxn } of operations) {
    if (requestTxn !== undefined && !addTransaction(writes, requestTxn)) return undefined;
  }
  for (const { requestPut } of operations) {
    if (requestPut === undefined) continue;
    if (!addPuts(writes, new Set([latin1FromBytes(requestPut.key)]))) return undefined;
  }
  return writes;
}

/** Its branches may write the same keys, since only one of them happens. */
function addTransaction(writes: Writes, { success, failure }: etcd.TxnRequest): boolean {
  const [one, other] = [writesOf(success), writesOf(failure)];
  if (one === undefined || other === undefined) return false;
  if (!addPuts(writes, new Set([...one.puts, ...other.puts]))) return false;
  writes.deletions.addAll(one.deletions);
  writes.deletions.addAll(other.deletions);
  return true;
}

function addPuts({ puts, deletions }: Writes, added: ReadonlySet<string>): boolean {
  for (const key of added) {
    if (puts.has(key) || deletions.has(key)) return false;
    puts.add(key);
  }
  return true;
}

function refuseIf(isRefused: boolean, code: ClusterErrorCode): ClusterError | undefined {
  return isRefused ? new ClusterError(code) : undefined;
}
