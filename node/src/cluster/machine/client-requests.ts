/** Applies the requests of etcd's API, once the machine has checked them. */
import { ok, refused, type Result, type Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import type { Auth } from "#cluster/auth";
import {
  checkPut,
  DeferredAnswer,
  deleteInSteps,
  put as putKey,
  transact,
  type Answer,
  type ClusterError,
  type Keyspace,
  type SnapshotReads,
} from "#cluster/mvcc";
import type { ShardMachine } from "#cluster/shards";
import { applyBatch } from "./bulk-writes.ts";
import { LeaseRequests } from "./lease-requests.ts";
import { answerAuth, answerOthers, compact, type OtherParts } from "./other-requests.ts";

type Request = etcd.InternalRaftRequest;

/** Its fields are read only after its construction. */
interface Machine extends OtherParts {
  readonly auth: Auth;
  readonly reads: SnapshotReads;
  readonly shards: ShardMachine;
  readonly appliedIndex: number;
  range(request: etcd.RangeRequest): Result<etcd.RangeResponse, ClusterError>;
}

export class ClientRequests {
  readonly #keyspace: Keyspace;
  readonly #machine: Machine;
  readonly #leasing: LeaseRequests;

  constructor(keyspace: Keyspace, machine: Machine) {
    this.#keyspace = keyspace;
    this.#machine = machine;
    this.#leasing = new LeaseRequests(keyspace, machine);
  }

  /** @yields within a long request */
  *answer(request: Request): Work<Result<Answer, ClusterError>> {
    const machine = this.#machine;
    const { deleteRange, txn, leaseRevoke, bulkBatch } = request;
    if (deleteRange !== undefined) return ok(yield* this.#delete(deleteRange));
    if (txn !== undefined) return yield* this.#transact(txn);
    if (leaseRevoke !== undefined) return yield* this.#leasing.revoke(leaseRevoke.id, request);
    const bulk = { keyspace: this.#keyspace, marks: machine.shards.bulkMarks };
    if (bulkBatch !== undefined) return yield* applyBatch(bulk, request);
    const answer = this.#answerKeys(request) ?? this.#leasing.answer(request, machine.appliedIndex);
    return answer ?? answerOthers(machine, request) ?? answerAuth(machine.auth, request);
  }

  #answerKeys(request: Request): Result<Answer, ClusterError> | undefined {
    const { range, put, compaction } = request;
    if (range !== undefined) {
      const answer = this.#machine.range(range);
      return answer.kind === "refused" ? answer : ok({ kind: "range", response: answer.value });
    }
    if (put !== undefined) {
      const error = checkPut(this.#keyspace, put);
      if (error !== undefined) return refused(error);
      return ok({ kind: "put", response: putKey(this.#keyspace, put) });
    }
    return compaction === undefined ? undefined : compact(this.#keyspace.versions, compaction);
  }

  *#delete(request: etcd.DeleteRangeRequest): Work<Answer> {
    const encode = this.#machine.reads.deferred(yield* deleteInSteps(this.#keyspace, request));
    return new DeferredAnswer({ kind: "deleteRange", wire: etcd.deleteRangeResponseWire, encode });
  }

  *#transact(request: etcd.TxnRequest): Work<Result<Answer, ClusterError>> {
    const reply = yield* transact(this.#keyspace, request);
    if (reply.kind === "refused") return reply;
    const encode = this.#machine.reads.deferred(reply.value);
    return ok(new DeferredAnswer({ kind: "txn", wire: etcd.txnResponseWire, encode }));
  }
}
