/** Applies a part's writes once the chain has committed its transaction. */
import { latin1FromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import {
  authorOf,
  deleteKey,
  deleteRange,
  leaseAuthor,
  put,
  writtenRanges,
  type Keyspace,
} from "#cluster/mvcc";

/** The keys were locked since the vote, so its checks still hold, except for expired leases. */
export function carryOut(
  keyspace: Keyspace,
  { id, txn }: { readonly id: bigint; readonly txn: etcd.TxnRequest },
): void {
  keyspace.versions.author = authorOf("transaction", { source: String(id) });
  for (const { requestPut, requestDeleteRange } of txn.success) {
    if (requestDeleteRange !== undefined) deleteRange(keyspace, requestDeleteRange);
    if (requestPut === undefined) continue;
    if (hasLease(keyspace, requestPut)) put(keyspace, requestPut);
    else deleteName(keyspace, latin1FromBytes(requestPut.key));
  }
}

/** Whether a key that the part writes has a version after the revision. */
export function isWrittenSince(
  { versions }: Keyspace,
  { txn, revision }: { readonly txn: etcd.TxnRequest; readonly revision: number },
): boolean {
  return [...writtenRanges({ txn })].some((range) =>
    [...versions.batches(range)].flat().some(({ newest }) => (newest?.main ?? 0) > revision),
  );
}

/** If a locked key's lease expires, the key is deleted when it is unlocked. */
export function deleteUnleased(keyspace: Keyspace, name: string): void {
  keyspace.versions.author = leaseAuthor(keyspace.leases.leaseOf(name));
  deleteName(keyspace, name);
}

function deleteName(keyspace: Keyspace, name: string): void {
  const history = keyspace.versions.history(name);
  if (history !== undefined && history.count > 0) deleteKey(keyspace, history);
}

function hasLease({ leases }: Keyspace, { key, lease, ignoreLease }: etcd.PutRequest): boolean {
  const id = ignoreLease ? leases.leaseOf(latin1FromBytes(key)) : lease;
  return id === 0n || leases.get(id) !== undefined;
}
