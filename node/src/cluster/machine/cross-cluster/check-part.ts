/** Decides a cluster's vote on a transaction part, deterministically and without side effects. */
import { ok, refused, type Result } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { checkTxnAccess, nobody } from "#cluster/auth";
import {
  checkPutInside,
  checkRevision,
  checkTxnRequest,
  holds,
  isSingle,
  rangeResponse,
  type ClusterError,
  type KeyRange,
  type Keyspace,
} from "#cluster/mvcc";
import type { KeyLocks } from "#cluster/shards";
import type { Grants } from "./grants.ts";
import { heldRanges, readRanges } from "./written-ranges.ts";

/**
 * Why a cluster votes no. The reason is public on the chain, so it names no keys.
 * - `unreadable`: the part was not encrypted for this cluster, by this sender, or for another
 *   chain. This one comes from the leader; the others are found here, for all partitions at once:
 * - `malformed`: no valid transaction.
 * - `unsupported`: it has an else branch, a nested transaction, or asks for previous values.
 * - `space`: the cluster takes no more data.
 * - `replica`: a key is active-active, or has its home in another cluster.
 * - `table`: a value does not fit a strict table.
 * - `shard`: a shard with some of its keys does not answer, or refuses them.
 * - `permission`: the operator has not granted all that it touches to the account.
 * - `price`: its shielded payment does not cover the keys of priced grants.
 * - `delivery`: it reads such keys, and could abort after their values have been sent.
 * - `deadline`: it lies further ahead than the operator allows locks to last.
 * - `held`: another transaction locks one of the keys.
 * - `keys`: the account would lock more keys than the operator allows.
 * - `compare`: a condition does not hold.
 * - `missing`: a lease or a key that a write needs is not there.
 * - `reads`: the revision it reads is compacted, or the result is too large. Only with an external
 *   etcd:
 * - `limits`: its writes exceed etcd's request size or operations per transaction.
 * - `lease`: it would lock a key with a lease, which etcd deletes whether it is locked or not.
 */
export type PartRefusal =
  | "malformed"
  | "unsupported"
  | "space"
  | "replica"
  | "permission"
  | "deadline"
  | "held"
  | "keys"
  | "compare"
  | "missing"
  | "reads"
  | "limits"
  | "lease";

/** The result of evaluating a part against an external etcd. */
export interface Evaluation {
  /** A `PartRefusal`, or empty. */
  readonly refusal: string;
  readonly keysHeld: number;
  readonly reads: etcd.TxnResponse | undefined;
}

export interface CheckedPart {
  readonly txn: etcd.TxnRequest;
  readonly account: Uint8Array;
  readonly keyspace: Keyspace;
  readonly grants: Grants;
  readonly holds: Pick<KeyLocks, "touches">;
  /** How many more keys the account may lock. */
  readonly keysLeft: number;
  /** Limits the part's read results, which are published through the chain. */
  readonly readsBytesMax: number;
}

/** Returns the part's read results from before the transaction, or the refusal. */
export function checkPart(judged: CheckedPart): Result<etcd.TxnResponse, PartRefusal> {
  const { txn, keyspace } = judged;
  const admitted = admit(judged);
  if (admitted.kind === "refused") return admitted;
  if (keysIn(keyspace, heldRanges(txn)) > judged.keysLeft) return refused("keys");
  if (!txn.compare.every((compare) => holds(keyspace, compare))) return refused("compare");
  const isMissing = txn.success.some(
    ({ requestPut }) =>
      requestPut !== undefined && checkPutInside(keyspace, requestPut) !== undefined,
  );
  return isMissing ? refused("missing") : readPart(judged);
}

/** As `checkPart`, for keys that are in an external etcd. */
export function checkEvaluatedPart(
  judged: CheckedPart,
  { refusal, keysHeld, reads }: Evaluation,
): Result<etcd.TxnResponse, string> {
  const admitted = admit(judged);
  if (admitted.kind === "refused") return admitted;
  if (keysHeld > judged.keysLeft) return refused("keys");
  if (refusal !== "" || reads === undefined) return refused(refusal);
  const { length } = etcd.txnResponseWire.encode(reads);
  return length > judged.readsBytesMax ? refused("reads") : ok(reads);
}

function admit(judged: CheckedPart): Result<undefined, PartRefusal> {
  const { txn } = judged;
  const refusal = checkPartRequest(judged);
  if (refusal !== undefined) return refused(refusal);
  const ranges = heldRanges(txn);
  const isHeld = [...ranges, ...readRanges(txn)].some((range) => judged.holds.touches(range));
  if (isHeld) return refused("held");
  return ok(undefined);
}

type Requested = Pick<CheckedPart, "txn" | "account" | "grants" | "keyspace">;

/** The checks that depend on neither values nor locks. */
export function checkPartRequest(requested: Requested): PartRefusal | undefined {
  if (checkTxnRequest(requested.txn) !== undefined) return "malformed";
  if (!isPlain(requested.txn)) return "unsupported";
  return checkGrants(requested) === undefined ? undefined : "permission";
}

/** Counts the locked keys; an empty range counts as one. */
export function keysIn({ versions }: Keyspace, ranges: readonly KeyRange[]): number {
  return ranges.reduce(
    (sum, range) => sum + (isSingle(range) ? 1 : Math.max(1, versions.count(range))),
    0,
  );
}

/** A part has no else branch: the transaction commits everywhere or nowhere. */
function isPlain({ success, failure }: etcd.TxnRequest): boolean {
  return (
    failure.length === 0 &&
    success.every(
      ({ requestTxn, requestPut, requestDeleteRange }) =>
        requestTxn === undefined &&
        requestPut?.prevKv !== true &&
        requestDeleteRange?.prevKv !== true,
    )
  );
}

function checkGrants({ txn, account, grants, keyspace }: Requested): ClusterError | undefined {
  return checkTxnAccess(
    { access: grants.accessOf(account), who: nobody, leases: keyspace.leases },
    txn,
  );
}

/** One response for each operation; those of writes are empty. */
function readPart(judged: CheckedPart): Result<etcd.TxnResponse, PartRefusal> {
  const { txn, keyspace, readsBytesMax } = judged;
  const empty = etcd.responseOpWire.empty();
  const responses: etcd.ResponseOp[] = [];
  for (const { requestRange, requestPut } of txn.success) {
    if (requestRange === undefined) {
      const responsePut = { header: undefined, prevKv: undefined };
      const responseDeleteRange = { header: undefined, deleted: 0n, prevKvs: [] };
      responses.push(
        requestPut === undefined ? { ...empty, responseDeleteRange } : { ...empty, responsePut },
      );
      continue;
    }
    if (checkRevision(keyspace.versions, requestRange.revision) !== undefined) {
      return refused("reads");
    }
    responses.push({ ...empty, responseRange: rangeResponse(keyspace.versions, requestRange) });
  }
  const response = { header: undefined, succeeded: true, responses };
  const { length } = etcd.txnResponseWire.encode(response);
  return length > readsBytesMax ? refused("reads") : ok(response);
}
