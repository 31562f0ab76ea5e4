/** A shard's state in the two-phase commit, as a participant and as a decider (ADR 031). */
import { emptyBytes, InFlight, ok, refused, type Result, type Work } from "@pyralog/chain/base";
import { CodecError, type etcd } from "@pyralog/chain/codec";
import {
  authorOf,
  ClusterError,
  endless,
  storedRules,
  touchedKeys,
  writtenRanges,
  type KeyRange,
} from "#cluster/mvcc";
import { describePrefix, replicaLimits, type Shards } from "#cluster/replicas";
import type { ShardHost, ShardPart } from "../shard-part.ts";
import { ChainHolds, type ChainHold } from "./chain-holds.ts";
import { ApplyPart, HoldPart } from "./chain-parts.ts";
import { Decisions } from "./decisions.ts";
import { commitLimits } from "./limits.ts";
import {
  commitCommandWire,
  commitResultWire,
  type CommitCommand,
  type CommitResult,
  type Decide,
  type Decision,
  type Finish,
  type PartBody,
  type Prepare,
  type Prepared,
  type Vote,
} from "./messages.ts";
import { leaseLock, leaseLocksOf, partKind, type Locks, type OpenPart, type Part } from "./part.ts";
import { PreparedParts } from "./prepared-parts.ts";
import { TxnPart } from "./txn-part.ts";

const noResult = commitResultWire.empty();

export class Commits implements ShardPart {
  readonly prepared: PreparedParts;
  readonly decisions: Decisions;
  readonly holds: ChainHolds;
  readonly #host: ShardHost;
  readonly #kinds = new Map<number, OpenPart>();
  readonly #opened = new InFlight<Prepared, Part>();
  #nowMs = 0;

  constructor(host: ShardHost) {
    this.#host = host;
    this.prepared = new PreparedParts(host.store);
    this.decisions = new Decisions(host.store, replicaLimits.shardsMax);
    this.register(partKind.txn, (body) => new TxnPart(host, body));
    const holds = new ChainHolds(host.store);
    this.holds = holds;
    const chain = { host, holds, leftOut: (part: ChainHold) => this.#keepLeftOut(part) };
    this.register(partKind.hold, (body) => new HoldPart(chain, body));
    this.register(partKind.apply, (body) => new ApplyPart(chain, body));
  }

  /** Adds a kind of part. Call it while the machine is constructed. */
  register(kind: number, open: OpenPart): void {
    this.#kinds.set(kind, open);
  }

  loaded(): void {
    this.prepared.loaded();
    this.decisions.loaded();
    this.holds.loaded();
    for (const { reservation, writes } of this.prepared.all()) {
      this.#host.reservations.add(reservation, writes);
    }
  }

  /** Call before the notes are taken. */
  save(): void {
    this.prepared.save();
    this.decisions.save();
  }

  /** @throws ClusterError if a peer has sent something else than a part */
  open({ kind, body }: PartBody): Part {
    const part = decoded(() => this.#kinds.get(kind)?.(body));
    if (part === undefined) throw new ClusterError("REPLICA_PEER_INVALID");
    return part;
  }

  /** All reservations below `below` that wait for the decider have ended. */
  progressOf(decider: string): { readonly below: number; readonly isWaiting: boolean } {
    const first = [...this.prepared.all()].find(({ prepare }) => prepare.decider === decider);
    // Between the steps of a commit, `versions.next` may be in the decider's slot.
    const below = first?.reservation ?? this.#host.keyspace.versions.nextOwn;
    return { below, isWaiting: first !== undefined };
  }

  /**
   * The response of a part that is committed here.
   * @yields between batches of keys @throws ClusterError
   */
  *respond(body: PartBody, decision: Decision): Work<Uint8Array> {
    const part = this.open(body);
    const response = part.respond === undefined ? emptyBytes : yield* part.respond(decision);
    if (this.#host.keyspace.versions.purgedRevision < decision.revision) return response;
    if (keysOf(part.locks()).every((range) => this.#shards.owns(range))) return response;
    throw new ClusterError("REPLICA_MOVING");
  }

  /** Refuses locks that a prepared part conflicts with. */
  checkUnlocked(locks: Locks): ClusterError | undefined {
    return this.#lockedBy(this.prepared.conflictOf(locks));
  }

  /** Refuses a request of this shard alone that must wait for a prepared part. */
  checkFree(request: Partial<etcd.InternalRaftRequest>): ClusterError | undefined {
    if (this.prepared.size === 0) return undefined;
    const { leaseGrant, leaseRevoke } = request;
    if (leaseGrant !== undefined) return this.lockOf(leaseLock(leaseGrant.id));
    if (leaseRevoke !== undefined) return this.checkLease(leaseRevoke.id);
    return this.checkUnlocked({
      reads: [...touchedKeys(request), ...leaseLocksOf(request)],
      writes: [...writtenRanges(request)],
    });
  }

  /** Refuses while a part that was prepared by that revision locks the lease or one of its keys. */
  checkLease(id: bigint, revision: number = Number.POSITIVE_INFINITY): ClusterError | undefined {
    const lock = leaseLock(id);
    const isConcerned = ({ from, to }: KeyRange): boolean =>
      from === lock.from || (this.#host.keyspace.leases.firstKey(id, from) ?? to) < to;
    for (const part of this.prepared.all()) {
      if (part.reservation > revision) break;
      if (part.reads.some(isConcerned) || part.writes.some(isConcerned))
        return this.#lockedBy(part);
    }
    return undefined;
  }

  /** Refuses a range in which a prepared part holds any lock. */
  lockOf(range: KeyRange): ClusterError | undefined {
    return this.#lockedBy(this.prepared.holderOf(range));
  }

  /** @yields between batches of keys */
  *apply(
    body: Uint8Array,
    entry: etcd.InternalRaftRequest,
  ): Work<Result<Uint8Array, ClusterError>> {
    this.#nowMs = entry.proposedAtMs;
    const command = decoded(() => commitCommandWire.decode(body, storedRules));
    if (command === undefined) return refused(new ClusterError("REPLICA_PEER_INVALID"));
    return ok(commitResultWire.encode(yield* this.#apply(command)));
  }

  get #shards(): Shards {
    return this.#host.replicas.routes.shards;
  }

  *#apply(command: CommitCommand): Work<CommitResult> {
    const { prepare, decide } = command;
    for (const finish of command.finishes) yield* this.#finish(finish);
    for (const below of command.settled) this.decisions.settle(below);
    this.#applyChain(command);
    if (prepare !== undefined) {
      const vote = yield* this.#prepare(prepare);
      return vote.kind === "ok" ? { ...noResult, vote: vote.value } : refusalOf(vote.error);
    }
    if (decide !== undefined) {
      const made = yield* this.#decide(decide);
      return made.kind === "ok" ? { ...noResult, decision: made.value } : refusalOf(made.error);
    }
    return { ...noResult, finishes: command.inquiries.map((one) => this.decisions.inquire(one)) };
  }

  #applyChain({ chainVote, chainApplied, chainEnded }: CommitCommand): void {
    const { across, keyspace } = this.#host;
    if (chainVote !== undefined) across.vote(chainVote);
    for (const id of chainApplied) across.applied(id);
    for (const { id, revision, ranges } of chainEnded.flatMap((one) => this.holds.get(one) ?? [])) {
      // The root is done once the writes are decided, and they may still be prepared here.
      if (ranges.some((range) => this.prepared.writerOf(range))) continue;
      this.holds.delete(id);
      // The writes may have been made after the backup that this shard was restored from.
      const isRestored = keyspace.versions.gaps.some(({ after }) => after >= revision);
      if (isRestored && !this.#shards.isRoot) this.#keepLeftOut({ id, revision, ranges });
    }
    if (chainEnded.length > 0) across.deleteUnleased();
  }

  #keepLeftOut({ id: crossClusterId, revision: reservation, ranges: writes }: ChainHold): void {
    if (this.prepared.lost().some((one) => one.crossClusterId === crossClusterId)) return;
    const root = this.#shards.state.map.shards[0]?.id ?? "";
    this.prepared.keepLost(root, { reservation, writes, crossClusterId, lostAtMs: this.#nowMs });
  }

  *#prepare(prepare: Prepare): Work<Result<Vote, ClusterError>> {
    const known = this.prepared.withId(prepare.id);
    if (known !== undefined) return ok(known);
    if (this.#shards.get(prepare.decider) === undefined) {
      return refused(new ClusterError("REPLICA_MOVING"));
    }
    if (this.prepared.size >= commitLimits.preparedMax) {
      return refused(new ClusterError("REQUESTS_TOO_MANY"));
    }
    const part = decoded(() => this.#kinds.get(prepare.part.kind)?.(prepare.part.body));
    if (part === undefined) return refused(new ClusterError("REPLICA_PEER_INVALID"));
    const locks = part.locks();
    const vote = yield* this.#vote(part, locks);
    if (vote.kind === "refused") return vote;
    const { versions } = this.#host.keyspace;
    const prepared = {
      prepare,
      reservation: versions.next,
      vote: vote.value,
      lostAtMs: 0,
      crossClusterId: 0n,
      ...locks,
    };
    this.prepared.add(prepared);
    this.#opened.set(prepared, part);
    this.#host.reservations.add(prepared.reservation, locks.writes);
    versions.skipTo(prepared.reservation);
    return ok(prepared);
  }

  *#decide({ id, part: body, votes }: Decide): Work<Result<Decision, ClusterError>> {
    // The commits of a slot that is not in the map are forgotten.
    const { shards } = this.#shards.state.map;
    const isKnown = ({ reservation }: Vote): boolean =>
      shards.some(({ slot }) => slot === reservation % replicaLimits.shardsMax);
    if (!votes.every(isKnown)) return refused(new ClusterError("REPLICA_MOVING"));
    if (!votes.every(({ reservation }) => this.decisions.mayCommit(reservation))) {
      return refused(new ClusterError("SHARD_TXN_ABORTED"));
    }
    const part = decoded(() => this.#kinds.get(body.kind)?.(body.body));
    if (part === undefined) return refused(new ClusterError("REPLICA_PEER_INVALID"));
    const own = yield* this.#vote(part, part.locks());
    if (own.kind === "refused") return own;
    const verdict = part.decide([...votes.map(({ vote }) => vote), own.value]);
    if (verdict.kind === "refused") return verdict;
    for (const { reservation } of votes) this.#advance(reservation);
    const decision = {
      revision: this.#host.keyspace.versions.next,
      verdict: verdict.value.slice(),
    };
    for (const { reservation } of votes) this.decisions.commit({ id, reservation }, decision);
    yield* this.#commit(part, { decision, user: body.user });
    return ok(decision);
  }

  *#vote(part: Part, locks: Locks): Work<Result<Uint8Array, ClusterError>> {
    const error = this.#checkServed(part, keysOf(locks)) ?? this.checkUnlocked(locks);
    return error === undefined ? yield* part.vote() : refused(error);
  }

  /** Only the shard that orders all writes to a key can lock it. */
  #checkServed(part: Part, ranges: readonly KeyRange[]): ClusterError | undefined {
    const { replicas, across } = this.#host;
    for (const range of ranges) {
      if (!this.#shards.owns(range)) return new ClusterError("REPLICA_MOVING");
      if (part.isChains) continue;
      const replica = replicas.routes.overlapping(range).find(({ isServing }) => !isServing);
      if (replica !== undefined) {
        const detail = `other clusters write ${describePrefix(replica)}; use its keys separately`;
        return new ClusterError("REPLICA_SPANS_HOMES", detail);
      }
      const error = across.lockOf(range);
      if (error !== undefined) return error;
    }
    return undefined;
  }

  /**
   * The reservation outlasts the writes, since reads may run between their steps.
   * @yields between batches of keys
   */
  *#finish({ reservation, decision, isLost }: Finish): Work<void> {
    const prepared = this.prepared.get(reservation);
    if (prepared === undefined) return;
    if (decision !== undefined) {
      const { part: body } = prepared.prepare;
      const part = this.#opened.get(prepared) ?? this.open(body);
      yield* this.#commit(part, { decision, user: body.user });
    } else if (isLost)
      this.prepared.keepLost(prepared.prepare.decider, { ...prepared, lostAtMs: this.#nowMs });
    this.prepared.remove(prepared);
    this.#opened.delete(prepared);
    this.#host.reservations.end(reservation);
  }

  *#commit(part: Part, { decision, user }: { decision: Decision; user: string }): Work<void> {
    this.#host.keyspace.versions.author = authorOf("client", { user });
    yield* part.commit(decision);
    if (!this.#host.replicas.isEmpty) yield* this.#host.replicas.capture();
    this.#host.endRevision();
    // Also without writes: what the part has read must not change at or below the revision.
    this.#advance(decision.revision);
    if (part.isChains) this.#host.across.deleteUnleased();
  }

  #advance(revision: number): void {
    const { versions } = this.#host.keyspace;
    if (revision > versions.revision) versions.skipTo(revision);
  }

  #lockedBy(holder: Prepared | undefined): ClusterError | undefined {
    return holder && new ClusterError("KEY_LOCKED", this.#shards.get(holder.prepare.decider)?.name);
  }
}

/** Without the locks on leases. */
function keysOf({ reads, writes }: Locks): readonly KeyRange[] {
  return [...reads, ...writes].filter(({ from }) => from < endless);
}

function decoded<Value>(decode: () => Value): Value | undefined {
  try {
    return decode();
  } catch (error) {
    if (error instanceof CodecError) return undefined;
    throw error;
  }
}

function refusalOf({ code, detail }: ClusterError): CommitResult {
  return { ...noResult, code, detail };
}
