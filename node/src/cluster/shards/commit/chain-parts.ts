/**
 * A cross-cluster transaction on the keys of several shards is two commits across them. The first
 * checks it and locks its keys, before the cluster votes. The second writes, once the chain has
 * committed it.
 */
import {
  emptyBytes,
  equalBytes,
  latin1FromBytes,
  ok,
  refused,
  type Result,
  type Work,
} from "@pyralog/chain/base";
import { bytes, message, safeUint64, uint64, type etcd } from "@pyralog/chain/codec";
import {
  authorOf,
  ClusterError,
  endless,
  keyRange,
  storedRules,
  touchedKeys,
  writtenRanges,
  type KeyRange,
  type Place,
} from "#cluster/mvcc";
import type { ShardHost } from "../shard-part.ts";
import type { ChainHold, ChainHolds } from "./chain-holds.ts";
import type { Decision } from "./messages.ts";
import type { Locks } from "./part.ts";
import { verdictWire } from "./txn-messages.ts";
import { TxnPart } from "./txn-part.ts";

export const chainPartWire = message("pyralog.shards.ChainPart", {
  id: uint64(1),
  /** A `TxnPart`. */
  txn: bytes(2),
  /** To write: the root's `heldAt`. */
  heldAt: safeUint64(3),
});

interface ChainHost {
  readonly host: ShardHost;
  readonly holds: ChainHolds;
  /** Keeps, for the operator, the keys that a transaction has not written. */
  readonly leftOut: (part: ChainHold) => void;
}

/**
 * The root compares the transaction's locks with those of all others. A hold writes nothing, so it
 * does not wait for prepared parts that only read its keys.
 */
const chainLocks = new Set(["KEY_HELD", "KEY_IN_DOUBT", "CHAIN_BEHIND", "KEY_LOCKED"]);

class ChainPart extends TxnPart {
  readonly isChains = true as const;
  protected readonly id: bigint;
  protected readonly heldAt: number;
  protected readonly holds: ChainHolds;
  protected readonly leftOut: ChainHost["leftOut"];

  constructor({ host, holds, leftOut }: ChainHost, body: Uint8Array) {
    const { id, txn, heldAt } = chainPartWire.decode(body, storedRules);
    super(host, txn);
    this.id = id;
    this.heldAt = heldAt;
    this.holds = holds;
    this.leftOut = leftOut;
  }
}

/** Its response is that of the transaction, had its writes no effect. The root decides it. */
export class HoldPart extends ChainPart {
  override locks(): Locks {
    const { reads, writes } = super.locks();
    return { reads: [...reads, ...writes], writes: [] };
  }

  /** After the vote the part may have been written, and a new hold would let it be again. */
  override decide(votes: readonly Uint8Array[]): Result<Uint8Array, ClusterError> {
    const isLate = !this.host.across.isVoting(this.id);
    return isLate ? refused(new ClusterError("LEADER_CHANGED")) : super.decide(votes);
  }

  override *commit({ revision, verdict }: Decision): Work<void> {
    yield;
    if (!verdictWire.decode(verdict, storedRules).branches.includes(0)) return;
    const { txn } = this;
    const compared = txn.compare.map(({ key, rangeEnd }) => keyRange(key, rangeEnd));
    const ranges = [...compared, ...writtenRanges({ txn })];
    if (ranges.length > 0) this.holds.set({ id: this.id, revision, ranges });
  }

  protected override refusal(): ClusterError | undefined {
    const { routes } = this.host.replicas;
    const request = { txn: this.txn };
    const replicas = [...touchedKeys(request)].flatMap((range) => routes.overlapping(range));
    if (replicas.some(({ isServing }) => !isServing))
      return new ClusterError("REPLICA_SPANS_HOMES");
    const error = this.host.refusalOf(request);
    return error && !chainLocks.has(error.code) ? error : routes.checkLocal(request, "write");
  }
}

/**
 * Writes only where the keys are still held, so a root's retry changes nothing. A shard that
 * was restored since the vote may have lost the hold, and writes the keys that have not changed.
 */
export class ApplyPart extends ChainPart {
  override *vote(): Work<Result<Uint8Array, ClusterError>> {
    const unheard = this.host.replicas.routes.shards.checkHeard();
    return unheard === undefined ? ok(yield* this.votePieces([])) : refused(unheard);
  }

  override *commit(decision: Decision): Work<void> {
    const { id, holds } = this;
    const { revision } = decision;
    const isRestored = this.#isRestored({ from: "", to: endless });
    this.host.keyspace.versions.author = authorOf("transaction", { source: String(id) });
    if (isRestored || holds.get(id) !== undefined) yield* super.commit(decision);
    if (isRestored && this.host.keyspace.versions.hasChanges) holds.keepMadeUp({ id, revision });
    if (isRestored && holds.get(id) === undefined) {
      const ranges = this.txn.success.flatMap((operation) => this.#missedBy(operation));
      if (ranges.length > 0) this.leftOut({ id, revision, ranges });
    }
    holds.delete(id);
  }

  protected override isWritable(key: string, place: Place): boolean {
    if (!super.isWritable(key, place)) return false;
    const { id, heldAt, holds } = this;
    if (holds.get(id) !== undefined) return true;
    if (!this.#isRestored({ from: key, to: `${key}\0` })) return false;
    const written = this.host.keyspace.versions.history(key)?.newest?.main ?? 0;
    return written <= heldAt || written === place.main || (holds.madeUpAt(written) ?? id) < id;
  }

  /** Whether this shard, or one that had some of the keys, was restored since the vote. */
  #isRestored(range: KeyRange): boolean {
    const { keyspace, replicas } = this.host;
    const gaps = [...keyspace.versions.gaps, ...replicas.routes.shards.gapsIn(range)];
    return this.heldAt > 0 && gaps.some(({ before }) => before > this.heldAt);
  }

  /** The operation's keys, if a restore has left them different from what it writes. */
  #missedBy({ requestPut, requestDeleteRange }: etcd.RequestOp): readonly KeyRange[] {
    const { versions } = this.host.keyspace;
    const written = requestPut ? { ...requestPut, rangeEnd: emptyBytes } : requestDeleteRange;
    const range = written && keyRange(written.key, written.rangeEnd);
    if (range === undefined || !this.#isRestored(range)) return [];
    if (requestPut === undefined) return versions.count(range) === 0 ? [] : [range];
    const row = versions.history(range.from)?.rowBefore({ main: Infinity, sub: 0 });
    if (row === undefined) return [range];
    const { value } = versions.read({ row });
    return requestPut.ignoreValue || equalBytes(value, requestPut.value) ? [] : [range];
  }

  /** The chain has decided, so nothing is refused. */
  protected override check(): undefined {
    return undefined;
  }

  /** A key whose lease has ended meanwhile is deleted. */
  protected override put(request: etcd.PutRequest): void {
    const { leases, versions } = this.host.keyspace;
    const key = latin1FromBytes(request.key);
    const lease = request.ignoreLease ? leases.leaseOf(key) : request.lease;
    const history = versions.history(key);
    if (request.ignoreValue && (history?.count ?? 0) === 0) return;
    if (lease === 0n || leases.get(lease) !== undefined) return super.put(request);
    if (history !== undefined) this.delete(history);
  }
}
