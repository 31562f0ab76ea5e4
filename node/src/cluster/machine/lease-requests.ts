import { ok, refused, type Result, type Work } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import {
  ClusterError,
  deleteKey,
  keysPerStep,
  leaseAuthor,
  type Answer,
  type Keyspace,
} from "#cluster/mvcc";
import type { ShardMachine } from "#cluster/shards";
import type { CrossClusterState } from "./cross-cluster/cross-cluster-state.ts";

type Request = etcd.InternalRaftRequest;

interface Neighbours {
  readonly across: Pick<CrossClusterState, "isHeld">;
  readonly shards: Pick<ShardMachine, "leases" | "moves">;
}

export class LeaseRequests {
  readonly #keyspace: Keyspace;
  readonly #machine: Neighbours;

  constructor(keyspace: Keyspace, machine: Neighbours) {
    this.#keyspace = keyspace;
    this.#machine = machine;
  }

  /** Undefined for a request that is neither a grant nor a checkpoint. */
  answer(request: Request, index: number): Result<Answer, ClusterError> | undefined {
    const { leaseGrant, leaseCheckpoint } = request;
    if (leaseGrant !== undefined) return this.#grant(leaseGrant, index);
    if (leaseCheckpoint === undefined) return undefined;
    for (const checkpoint of leaseCheckpoint.checkpoints) {
      if (this.#isGrantedSince(checkpoint.id, request)) continue;
      const error = this.#keyspace.leases.checkpoint(checkpoint);
      if (error !== undefined) return refused(error);
    }
    return ok({ kind: "leaseCheckpoint" });
  }

  /**
   * Deletes the lease's keys in one revision; locked keys are deleted once unlocked. The expiry of
   * a lease that other shards have is only recorded, for a two-phase commit to follow.
   * @yields between batches of keys
   */
  *revoke(id: bigint, request: Request): Work<Result<Answer, ClusterError>> {
    const { leases, versions } = this.#keyspace;
    const lease = leases.get(id);
    if (lease === undefined || this.#isGrantedSince(id, request)) {
      return refused(new ClusterError("LEASE_NOT_FOUND"));
    }
    if (lease.sharing !== undefined) {
      if (request.decidedAt === 0 || leases.copies.has(id)) {
        return refused(new ClusterError("LEASE_SHARED"));
      }
      leases.share(lease, { isExpired: true });
      return ok({ kind: "nothing" });
    }
    const error = this.#machine.shards.leases.checkSettled(id);
    if (error !== undefined) return refused(error);
    versions.author = leaseAuthor(id, request.header?.username);
    yield* this.#deleteKeys(id);
    leases.revoke(id);
    return ok({ kind: "leaseRevoke", response: { header: undefined } });
  }

  /** @yields between batches of keys */
  *#deleteKeys(id: bigint): Work<void> {
    const { leases, versions } = this.#keyspace;
    let count = 0;
    for (const key of leases.keysOf(id)) {
      if (++count % keysPerStep === 0) yield;
      // An old version names an earlier lease with this id, and the key's next one is on its way.
      if (this.#machine.shards.moves.isArriving(key)) {
        leases.attach(key, 0n);
        continue;
      }
      const history = versions.history(key);
      const isFree = !this.#machine.across.isHeld(key);
      if (history !== undefined && isFree) deleteKey(this.#keyspace, history);
    }
  }

  #grant(request: etcd.LeaseGrantRequest, index: number): Result<Answer, ClusterError> {
    const granted = this.#keyspace.leases.grant(request, index);
    if (granted.kind === "refused") return granted;
    const { id, ttl } = granted.value;
    const response = { header: undefined, id, ttl: BigInt(ttl), error: "" };
    return ok({ kind: "leaseGrant", response });
  }

  /** Whether the id was granted again after the leader decided about the lease. */
  #isGrantedSince(id: bigint, { decidedAt }: Request): boolean {
    return decidedAt > 0 && (this.#keyspace.leases.get(id)?.grantedAt ?? 0) > decidedAt;
  }
}
