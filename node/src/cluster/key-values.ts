/** The writes of keys with all that hangs on them: values, leases, and what a write answers. */
import { emptyBytes, latin1FromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { ClusterError } from "./errors.ts";
import { isSingle, keyRange, type KeyRange } from "./key-range.ts";
import type { KeyHistory } from "./key-history.ts";
import type { Lessor } from "./lessor.ts";
import { spanOf } from "./version-records.ts";
import type { Versions } from "./versions.ts";

export interface Keyspace {
  readonly versions: Versions;
  readonly leases: Lessor;
}

/** A put needs a lease that exists, and a key that exists where it keeps a part of it. */
export function checkPut(keyspace: Keyspace, request: etcd.PutRequest): ClusterError | undefined {
  return checkLease(keyspace, request) ?? checkKept(keyspace, request);
}

/** The same in a transaction, where etcd asks in the other order. */
export function checkPutInside(
  keyspace: Keyspace,
  request: etcd.PutRequest,
): ClusterError | undefined {
  return checkKept(keyspace, request) ?? checkLease(keyspace, request);
}

function checkLease({ leases }: Keyspace, { lease }: etcd.PutRequest): ClusterError | undefined {
  const isMissing = lease !== 0n && leases.get(lease) === undefined;
  return isMissing ? new ClusterError("LEASE_NOT_FOUND") : undefined;
}

function checkKept(
  { versions }: Keyspace,
  { key, ignoreValue, ignoreLease }: etcd.PutRequest,
): ClusterError | undefined {
  const isKeeping = ignoreValue || ignoreLease;
  const isMissing = isKeeping && !isThere(versions.history(latin1FromBytes(key)));
  return isMissing ? new ClusterError("KEY_NOT_FOUND") : undefined;
}

/** The checks have been made. */
export function put({ versions, leases }: Keyspace, request: etcd.PutRequest): etcd.PutResponse {
  const name = latin1FromBytes(request.key);
  const { key, prevKv, ignoreValue, ignoreLease } = request;
  const isAsked = prevKv || ignoreValue || ignoreLease;
  const before = isAsked ? present(versions, versions.history(name)) : undefined;
  const value = ignoreValue ? (before?.value ?? emptyBytes) : request.value;
  const lease = ignoreLease ? leases.leaseOf(name) : request.lease;
  versions.put(name, { key: spanOf(key), value: spanOf(value), lease });
  leases.attach(name, lease);
  return { header: undefined, prevKv: prevKv ? before : undefined };
}

export function deleteRange(
  keyspace: Keyspace,
  request: etcd.DeleteRangeRequest,
): etcd.DeleteRangeResponse {
  const { versions } = keyspace;
  const found = existing(versions, keyRange(request.key, request.rangeEnd));
  const before = request.prevKv ? found.map((history) => present(versions, history)) : [];
  for (const history of found) deleteKey(keyspace, history);
  const prevKvs = before.filter((record) => record !== undefined);
  return { header: undefined, deleted: BigInt(found.length), prevKvs };
}

export function deleteKey({ versions, leases }: Keyspace, history: KeyHistory): void {
  versions.delete(history);
  leases.attach(history.key, 0n);
}

function existing(versions: Versions, range: KeyRange): readonly KeyHistory[] {
  if (!isSingle(range)) return [...versions.histories(range)].filter((history) => isThere(history));
  const history = versions.history(range.from);
  return isThere(history) ? [history] : [];
}

function isThere(history: KeyHistory | undefined): history is KeyHistory {
  return history !== undefined && history.count > 0;
}

function present(versions: Versions, history?: KeyHistory): etcd.KeyValue | undefined {
  const version = isThere(history) ? history.newest : undefined;
  return version === undefined ? undefined : versions.read(version);
}
