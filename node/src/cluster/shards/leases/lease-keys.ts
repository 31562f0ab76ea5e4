/** A lease's keys on one shard. Those outside its ranges are copies that a move makes or leaves. */
import { defined, type Work } from "@pyralog/chain/base";
import { checkLeaseKeys } from "#cluster/auth";
import { ClusterError, deleteKey, keysPerStep, type KeyRange } from "#cluster/mvcc";
import type { ShardHost } from "../shard-part.ts";
import { ownRanges, releasedRange } from "./host.ts";

/** This shard's ranges that have keys of the lease, each from the first such key on. */
export function rangesOf(host: ShardHost, id: bigint): readonly KeyRange[] {
  const { keyspace } = host;
  if (keyspace.leases.firstKey(id) === undefined) return [];
  return ownRanges(host).flatMap(({ from, to }) => {
    const first = keyspace.leases.firstKey(id, from);
    return first !== undefined && first < to ? [{ from: first, to }] : [];
  });
}

/** @yields the lease's keys in the range */
export function* keysIn(
  { keyspace }: ShardHost,
  { id, range }: { readonly id: bigint; readonly range: KeyRange },
): Generator<string, undefined> {
  for (const key of keyspace.leases.keysOf(id, range.from)) {
    if (key >= range.to) return;
    yield key;
  }
}

export interface LeaseUse {
  readonly id: bigint;
  /** Empty for an administrator. */
  readonly user: string;
  readonly kind: "read" | "write";
}

/** Refuses a user who lacks the permission for one of the lease's keys here. */
export function checkUse({ auth, keyspace }: ShardHost, use: LeaseUse): ClusterError | undefined {
  if (use.user === "" || !auth.isEnabled) return undefined;
  const who = { username: use.user, authRevision: auth.revision };
  return checkLeaseKeys({ access: auth.access, who, leases: keyspace.leases }, use);
}

/** Refuses a lease with keys that have left this shard, and may not have arrived at the next. */
export function checkSettled(host: ShardHost, id: bigint): ClusterError | undefined {
  const range = releasedRange(host);
  if (range === undefined || keysIn(host, { id, range }).next().done === true) return undefined;
  return new ClusterError("LEASE_SHARED");
}

/** @yields between batches of keys */
export function* deleteIn(
  host: ShardHost,
  keys: { readonly id: bigint; readonly range: KeyRange },
): Work<void> {
  let count = 0;
  for (const key of keysIn(host, keys)) {
    deleteKey(host.keyspace, defined(host.keyspace.versions.history(key), "a leased key exists"));
    if (++count % keysPerStep === 0) yield;
  }
}

/**
 * Removes a lease whose keys in this shard's ranges are deleted.
 * @yields between batches of keys
 */
export function* removeLease({ keyspace: { leases } }: ShardHost, id: bigint): Work<void> {
  let count = 0;
  for (const key of leases.keysOf(id)) {
    leases.attach(key, 0n);
    if (++count % keysPerStep === 0) yield;
  }
  leases.revoke(id);
}
