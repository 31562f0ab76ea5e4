/** One shard's pieces of an etcd transaction. Its keys are locked from the vote to the commit. */
import {
  emptyBytes,
  latin1FromBytes,
  ok,
  refused,
  type Result,
  type Work,
} from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import {
  checkPutInside,
  checkRevision,
  ClusterError,
  clusterErrorCodes,
  createRead,
  deleteKey,
  holdsBefore,
  keyRange,
  keysPerStep,
  put,
  storedRules,
  type KeyHistory,
  type KeyRange,
  type Place,
  type Reply,
} from "#cluster/mvcc";
import type { ShardHost } from "../shard-part.ts";
import { isWritable } from "./is-writable.ts";
import type { Decision } from "./messages.ts";
import { leaseLock, type Locks, type Part } from "./part.ts";
import {
  txnPartWire,
  txnVoteWire,
  verdictWire,
  type TxnPartBody,
  type TxnVote,
} from "./txn-messages.ts";

interface Step {
  readonly operation: etcd.RequestOp;
  readonly place: Place;
}

const rangeOf = ({ key, rangeEnd }: Pick<etcd.Compare, "key" | "rangeEnd">): KeyRange =>
  keyRange(key, rangeEnd);

export class TxnPart implements Part {
  protected readonly host: ShardHost;
  readonly #body: TxnPartBody;

  constructor(host: ShardHost, body: Uint8Array) {
    this.host = host;
    this.#body = txnPartWire.decode(body, storedRules);
  }

  locks(): Locks {
    const reads = this.#body.compares.map(({ compare }) => rangeOf(compare));
    const writes: KeyRange[] = [];
    for (const { operation } of this.#body.pieces) {
      const { requestRange, requestPut, requestDeleteRange } = operation;
      if (requestRange !== undefined) reads.push(rangeOf(requestRange));
      if (requestDeleteRange !== undefined) writes.push(rangeOf(requestDeleteRange));
      if (requestPut === undefined) continue;
      writes.push(keyRange(requestPut.key, emptyBytes));
      if (requestPut.lease !== 0n) reads.push(leaseLock(requestPut.lease));
    }
    return { reads, writes };
  }

  *vote(): Work<Result<Uint8Array, ClusterError>> {
    const { keyspace } = this.host;
    const { versions } = keyspace;
    if (this.host.hasHistory()) yield* this.host.prepareCheck({ txn: this.txn });
    const error = this.refusal();
    if (error !== undefined) return refused(error);
    const compares: TxnVote["compares"][number][] = [];
    for (const { number, node, compare: one } of this.#body.compares) {
      const holds = yield* holdsBefore(keyspace, { compare: one, before: versions.committed });
      const isEmpty = one.rangeEnd.length > 0 && versions.count(rangeOf(one)) === 0;
      if (compares.push({ number, node, holds, isEmpty }) % keysPerStep === 0) yield;
    }
    return ok(yield* this.votePieces(compares));
  }

  protected *votePieces(compares: TxnVote["compares"]): Work<Uint8Array> {
    const { versions } = this.host.keyspace;
    const pieces: TxnVote["pieces"][number][] = [];
    let puts = 0;
    for (const { number, branch, operation } of this.#body.pieces) {
      const { requestPut, requestDeleteRange: deletion } = operation;
      if (requestPut !== undefined) puts++;
      // A nested transaction may delete a key that an earlier one has put.
      const writes = deletion ? versions.count(rangeOf(deletion)) + puts : requestPut ? 1 : 0;
      const code = this.check(operation)?.code ?? "";
      if (pieces.push({ number, branch, writes, code }) % keysPerStep === 0) yield;
    }
    return txnVoteWire.encode({ compares, pieces });
  }

  decide(encoded: readonly Uint8Array[]): Result<Uint8Array, ClusterError> {
    const votes = encoded.map((vote) => txnVoteWire.decode(vote, storedRules));
    const compares: TxnVote["compares"][number][] = [];
    const pieces: TxnVote["pieces"][number][] = [];
    for (const vote of votes) {
      for (const compare of vote.compares) compares.push(compare);
      for (const piece of vote.pieces) pieces.push(piece);
    }
    const failed = failedNodes(compares);
    const taken = new Set([Number(failed.has(0))]);
    for (const [index, parent] of this.#body.parents.entries()) {
      if (taken.has(parent)) taken.add(2 * (index + 1) + Number(failed.has(index + 1)));
    }
    const subs: number[] = [];
    let sub = 0;
    for (const { branch, writes, code } of pieces.toSorted((a, b) => a.number - b.number)) {
      subs.push(sub);
      if (!taken.has(branch)) continue;
      const refusal = code === "" ? undefined : clusterErrorCodes().find((one) => one === code);
      if (refusal !== undefined) return refused(new ClusterError(refusal));
      sub += writes;
    }
    return ok(verdictWire.encode({ branches: [...taken], subs }));
  }

  *commit(decision: Decision): Work<void> {
    const { keyspace } = this.host;
    for (const [index, { operation, place }] of this.#steps(decision).entries()) {
      const { requestPut, requestDeleteRange } = operation;
      if (operation.requestRange === undefined) keyspace.versions.writeAt(place);
      const key = requestPut && latin1FromBytes(requestPut.key);
      if (requestPut && this.isWritable(key ?? "", place)) this.put(requestPut);
      if (requestDeleteRange !== undefined)
        yield* this.#deleteRange(rangeOf(requestDeleteRange), place);
      if ((index + 1) % keysPerStep === 0) yield;
    }
  }

  /**
   * A TxnResponse with one response for each piece of the branches taken.
   * @yields between batches of keys
   */
  *respond(decision: Decision): Work<Uint8Array> {
    const { versions } = this.host.keyspace;
    const steps = this.#steps(decision);
    const pin = versions.pin(decision.revision - 1);
    if (pin === undefined) throw new ClusterError("REVISION_COMPACTED");
    try {
      const replies = [];
      for (const step of steps) replies.push({ reply: yield* this.#replyTo(step), revision: 0 });
      return yield* this.host.reads.deferred({ kind: "txn", succeeded: true, replies })(undefined);
    } finally {
      pin.release();
    }
  }

  /** The pieces of all branches, as one. */
  protected get txn(): etcd.TxnRequest {
    const { compares, pieces } = this.#body;
    const success = pieces.map(({ operation }) => operation);
    return { compare: compares.map(({ compare }) => compare), success, failure: [] };
  }

  /** What this shard would refuse in a transaction of its own, whichever branch it takes. */
  protected refusal(): ClusterError | undefined {
    const request = { txn: this.txn };
    return this.host.refusalOf(request) ?? this.host.replicas.routes.checkLocal(request, "write");
  }

  protected put(request: etcd.PutRequest): void {
    put(this.host.keyspace, request);
  }

  protected delete(history: KeyHistory): void {
    if (history.count > 0) deleteKey(this.host.keyspace, history);
  }

  *#deleteRange(range: KeyRange, place: Place): Work<void> {
    const { keyspace } = this.host;
    for (const batch of keyspace.versions.batches(range)) {
      for (const history of batch) {
        if (this.isWritable(history.key, place)) this.delete(history);
      }
      yield;
    }
  }

  protected isWritable(key: string, { main: revision }: Place): boolean {
    return isWritable(this.host, { key, revision });
  }

  protected check({ requestPut, requestRange }: etcd.RequestOp): ClusterError | undefined {
    const { keyspace } = this.host;
    if (requestPut !== undefined) return checkPutInside(keyspace, requestPut);
    const revision = requestRange?.revision ?? 0n;
    // Revisions from before the shards were unified mean something else on each.
    const isOwn = revision > 0n && revision < this.host.replicas.routes.shards.state.ownUntil;
    return isOwn
      ? new ClusterError("REVISION_COMPACTED")
      : checkRevision(keyspace.versions, revision);
  }

  #steps({ revision: main, verdict }: Decision): readonly Step[] {
    const { branches, subs } = verdictWire.decode(verdict, storedRules);
    const taken = new Set(branches);
    return this.#body.pieces
      .filter(({ branch }) => taken.has(branch))
      .map(({ number, operation }) => ({ operation, place: { main, sub: subs[number] ?? 0 } }));
  }

  *#replyTo({ operation, place }: Step): Work<Reply> {
    const { versions } = this.host.keyspace;
    const { requestRange, requestPut, requestDeleteRange } = operation;
    if (requestRange !== undefined) {
      const error = requestRange.revision > 0n && checkRevision(versions, requestRange.revision);
      if (error instanceof ClusterError) throw error;
      const read = createRead(requestRange, place);
      // The index counts at whole revisions only.
      const count = read.before.sub === 0 ? undefined : yield* this.#count(read.range, place);
      return { kind: "range", read: { ...read, count } };
    }
    if (requestDeleteRange === undefined) {
      const key = requestPut?.prevKv === true ? latin1FromBytes(requestPut.key) : undefined;
      const row = key === undefined ? undefined : versions.history(key)?.rowBefore(place);
      return { kind: "put", prevKv: row && versions.read({ row }) };
    }
    const { key, rangeEnd, prevKv } = requestDeleteRange;
    const read = createRead({ ...etcd.rangeRequestWire.empty(), key, rangeEnd }, place);
    const deleted = yield* this.#count(read.range, place);
    return { kind: "deleteRange", deleted, previous: prevKv ? read : undefined };
  }

  *#count(range: KeyRange, before: Place): Work<number> {
    let count = 0;
    for (const batch of this.host.keyspace.versions.batches(range)) {
      count += batch.filter((history) => history.rowBefore(before) !== undefined).length;
      yield;
    }
    return count;
  }
}

/** The nodes that have a compare which does not hold. */
function failedNodes(pieces: TxnVote["compares"]): ReadonlySet<number> {
  const withKeys = new Set(pieces.flatMap(({ number, isEmpty }) => (isEmpty ? [] : [number])));
  const failed = pieces.filter(
    ({ number, holds, isEmpty }) => !holds && !(isEmpty && withKeys.has(number)),
  );
  return new Set(failed.map(({ node }) => node));
}
