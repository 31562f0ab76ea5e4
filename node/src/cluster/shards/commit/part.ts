/** One shard's part of a transaction across shards, as the two-phase commit sees it. */
import type { Result, Work } from "@pyralog/chain/base";
import { endless, type ClusterError, type KeyRange } from "#cluster/mvcc";
import { leasesOf } from "#cluster/replicas";
import type { Decision } from "./messages.ts";

/** The numbers are stored. */
export const partKind = {
  txn: 1,
  hold: 10,
  apply: 11,
  attachLeases: 20,
  revokeLease: 21,
  bulkBatch: 22,
  grantLease: 23,
} as const;

/** Read locks are shared. Only write locks make reads and watches wait. */
export interface Locks {
  readonly reads: readonly KeyRange[];
  readonly writes: readonly KeyRange[];
}

/**
 * A participant calls `locks` and `vote` in one entry, and `commit` in a later one, perhaps on a
 * part that was opened again after a restart. The decider calls all four in one entry.
 */
export interface Part {
  /** Set for a part of a cross-cluster transaction, which the locks of those do not stop. */
  readonly isChains?: true;
  /** They are stored with the prepared part, so they may depend on the state. */
  locks(): Locks;
  /** Changes nothing. A refusal aborts the transaction. No other part holds the locks. */
  vote(): Work<Result<Uint8Array, ClusterError>>;
  /** Makes the verdict that all parts get. The decider's own vote is the last. Changes nothing. */
  decide(votes: readonly Uint8Array[]): Result<Uint8Array, ClusterError>;
  /** Cannot fail. Calls `versions.writeAt` before it writes; the caller ends the revision. */
  commit(decision: Decision): Work<void>;
  /**
   * Reads the client's response from the versions, on one member, some time after the commit.
   * @throws ClusterError
   */
  respond?(decision: Decision): Work<Uint8Array>;
}

/** @throws CodecError */
export type OpenPart = (body: Uint8Array) => Part;

/**
 * The lock on a lease, which sorts after all keys. A part that puts a key with the lease holds it
 * as a read lock, and a revocation waits while it is held.
 */
export function leaseLock(id: bigint): KeyRange {
  const from = `${endless}lease/${id}`;
  return { from, to: `${from}\0` };
}

/** The read locks of a request's puts. */
export function leaseLocksOf(request: Parameters<typeof leasesOf>[0]): readonly KeyRange[] {
  return leasesOf(request).map((id) => leaseLock(id));
}
