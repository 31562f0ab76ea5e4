/** Inspects a client's request: its operations, its compares, and whether it can be forwarded. */
import { etcd } from "@pyralog/chain/codec";
import { ClusterError } from "#cluster/mvcc";

export type Request = Partial<etcd.InternalRaftRequest>;

/** The operations of both branches, at any depth. */
export function operationsOf(
  txn: etcd.TxnRequest | undefined,
  found: etcd.RequestOp[] = [],
): readonly etcd.RequestOp[] {
  for (const operation of txn?.success.concat(txn.failure) ?? []) {
    found.push(operation);
    if (operation.requestTxn !== undefined) operationsOf(operation.requestTxn, found);
  }
  return found;
}

export function comparesOf(txn: etcd.TxnRequest | undefined): readonly etcd.Compare[] {
  const nested = operationsOf(txn).map(({ requestTxn }) => requestTxn);
  return [txn, ...nested].flatMap((one) => one?.compare ?? []);
}

export function putsOf({
  put,
  txn,
  bulkBatch,
}: Request): readonly etcd.BulkBatch["puts"][number][] {
  if (put !== undefined) return [put];
  if (bulkBatch !== undefined) return bulkBatch.puts;
  return operationsOf(txn)
    .map(({ requestPut }) => requestPut)
    .filter((one) => one !== undefined);
}

/** The distinct leases of its puts. */
export function leasesOf(request: Request): readonly bigint[] {
  const { put, bulkBatch } = request;
  if (put !== undefined) return put.lease === 0n ? [] : [put.lease];
  const isPacked = bulkBatch instanceof etcd.PackedBatch;
  const ids = new Set(
    isPacked ? bulkBatch.leases.values() : putsOf(request).map(({ lease }) => lease),
  );
  ids.delete(0n);
  return [...ids];
}

/** Whether it compares a revision or a version. A compare with zero only tests existence. */
export function isRevisionCompare(compare: etcd.Compare): boolean {
  const { mod, create, version } = etcd.compareTarget;
  if (compare.target === mod) return compare.modRevision > 0n;
  if (compare.target === create) return compare.createRevision > 0n;
  return compare.target === version && compare.version > 0n;
}

/** Refuses requests that use leases or bulk client ids, which are local to one cluster. */
export function checkForwardable(request: Request): ClusterError | undefined {
  if (request.bulkBatch !== undefined) {
    return new ClusterError("REPLICA_NOT_HOME", "send bulk writes to the home cluster");
  }
  const isLeased =
    putsOf(request).some(({ lease }) => lease !== 0n) ||
    comparesOf(request.txn).some(
      ({ target, lease }) => target === etcd.compareTarget.lease && lease !== 0n,
    );
  if (!isLeased) return undefined;
  return new ClusterError("REPLICA_LEASE", "use the lease or lock at the prefix's home cluster");
}
