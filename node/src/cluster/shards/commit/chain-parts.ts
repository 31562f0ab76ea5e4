/**
 * A cross-cluster transaction on the keys of several shards is two commits across them. The first
 * checks it and locks its keys, before the cluster votes. The second writes, once the chain has
 * committed it.
 */
import { latin1FromBytes, ok, refused, type Result, type Work } from "@pyralog/chain/base";
import { bytes, message, uint64, type etcd } from "@pyralog/chain/codec";
import { ClusterError, keyRange, storedRules, touchedKeys, writtenRanges } from "#cluster/mvcc";
import type { ShardHost } from "../shard-part.ts";
import type { ChainHolds } from "./chain-holds.ts";
import type { Decision } from "./messages.ts";
import type { Locks } from "./part.ts";
import { verdictWire } from "./txn-messages.ts";
import { TxnPart } from "./txn-part.ts";

export const chainPartWire = message("pyralog.shards.ChainPart", {
  id: uint64(1),
  /** A `TxnPart`. */
  txn: bytes(2),
});

interface ChainHost {
  readonly host: ShardHost;
  readonly holds: ChainHolds;
}

/** The root has compared the transaction's locks with those of all others. */
const chainLocks = new Set(["KEY_HELD", "KEY_IN_DOUBT", "CHAIN_BEHIND"]);

class ChainPart extends TxnPart {
  readonly isChains = true as const;
  protected readonly id: bigint;
  protected readonly holds: ChainHolds;

  constructor({ host, holds }: ChainHost, body: Uint8Array) {
    const { id, txn } = chainPartWire.decode(body, storedRules);
    super(host, txn);
    this.id = id;
    this.holds = holds;
  }
}

/** Its response is that of the transaction, had its writes no effect. */
export class HoldPart extends ChainPart {
  override locks(): Locks {
    const { reads, writes } = super.locks();
    return { reads: [...reads, ...writes], writes: [] };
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

/** Writes only where the keys are still held, so a root that repeats it changes nothing. */
export class ApplyPart extends ChainPart {
  override *vote(): Work<Result<Uint8Array, ClusterError>> {
    const unheard = this.host.replicas.routes.shards.checkHeard();
    return unheard === undefined ? ok(yield* this.votePieces([])) : refused(unheard);
  }

  override *commit(decision: Decision): Work<void> {
    if (this.holds.get(this.id) !== undefined) yield* super.commit(decision);
    this.holds.delete(this.id);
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
    if (lease === 0n || leases.get(lease) !== undefined) return super.put(request);
    const history = versions.history(key);
    if (history !== undefined) this.delete(history);
  }
}
