/**
 * The cluster's replicated state for cross-cluster transactions: a two-phase commit that the chain
 * coordinates. The cluster votes on the parts in each height. After a yes, a part's keys are locked
 * and its writes are kept pending until a later height brings the outcome.
 */
import { bigEndian, emptyBytes, equalBytes, fromBigEndian } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import {
  ClusterError,
  storedRules,
  touchedKeys,
  writtenRanges,
  type KeyRange,
  type Keyspace,
  type MachineStore,
} from "#cluster/mvcc";
import { KeyLocks, type ChainHolds, type ChainVote } from "#cluster/shards";
import { Backlog } from "./backlog.ts";
import { carryOut, deleteUnleased, isWrittenSince } from "./apply-part.ts";
import { Grants } from "./grants.ts";
import { doubtOf, isEncrypted, lockedRanges, unblocked, type InDoubt } from "./in-doubt.ts";
import type { Evaluation } from "./check-part.ts";
import { boundVote, evaluatePart, judgePart, keysHeldBy, no, outdatedBy } from "./judge-part.ts";
import { accepted, type Judge } from "./judge-part.ts";
import { decision, preparedPartWire, stage, type PreparedPart } from "./prepared-part.ts";

const heightName = "across/height";
const clusterName = "across/cluster";
const partPrefix = "across/part/";
const numberBytes = 8;

/** Stands in for the keyspace where an external etcd has the keys. */
export interface ExternalKeys {
  evaluationOf(id: bigint): Evaluation;
  /** Called when a part is committed, to make its writes. */
  carryOut(txn: etcd.TxnRequest): void;
}

interface Parts extends Pick<Judge, "refusalOf" | "isLockable" | "isSharded" | "isUnified"> {
  readonly external?: ExternalKeys | undefined;
  readonly store: MachineStore;
  readonly keyspace: Keyspace;
  /** This shard's locks for the transactions that the root follows. */
  readonly shardHolds: () => ChainHolds;
  /** Ends the open revision and notifies the watches. */
  readonly endRevision: () => void;
}

export class CrossClusterState {
  readonly grants: Grants;
  readonly #store: MachineStore;
  readonly #keyspace: Keyspace;
  readonly #judge: Judge;
  readonly #shardHolds: Parts["shardHolds"];
  readonly #endRevision: Parts["endRevision"];
  readonly #external: ExternalKeys | undefined;
  readonly #holds = new KeyLocks();
  /** The locks of in-doubt transactions, which stop linearizable reads too. */
  readonly #doubts = new KeyLocks();
  /** Committed parts that the shards have yet to write. Linearizable reads wait for them. */
  readonly #committing = new KeyLocks();
  readonly #backlog: Backlog;
  readonly #prepared = new Map<bigint, PreparedPart>();

  constructor({ store, keyspace, shardHolds, endRevision, external, ...judge }: Parts) {
    this.#external = external;
    this.#shardHolds = shardHolds;
    this.#store = store;
    this.#keyspace = keyspace;
    this.#endRevision = endRevision;
    this.#backlog = new Backlog(store);
    this.grants = new Grants(store);
    this.#judge = {
      ...judge,
      keyspace,
      grants: this.grants,
      holds: this.#holds,
      keysHeldBy: (account) => keysHeldBy(this.#prepared.values(), account),
      evaluationOf: (id) => external?.evaluationOf(id),
    };
  }

  loaded(): void {
    this.#backlog.loaded();
    for (const [, encoded] of this.#store.scan(partPrefix)) {
      const prepared = preparedPartWire.decode(encoded, storedRules);
      this.#prepared.set(prepared.part.id, prepared);
      if (prepared.isYes && prepared.stage !== stage.committing) this.#hold(prepared.part);
      this.#trackDoubt(prepared);
    }
  }

  /** The last applied chain height. */
  get height(): bigint | undefined {
    const height = this.#store.get(heightName);
    return height === undefined ? undefined : fromBigEndian(height);
  }

  /** The operator address under which the cluster last followed the chain. */
  get cluster(): Uint8Array | undefined {
    return this.#store.get(clusterName);
  }

  /** Parts that are neither applied nor dropped. */
  waiting(): readonly PreparedPart[] {
    return [...this.#prepared.values()];
  }

  /** The in-doubt transactions, in chain order. */
  inDoubt(): readonly InDoubt[] {
    if (this.#doubts.isEmpty && !this.maySkip) return [];
    return this.waiting()
      .flatMap((prepared) => this.#inDoubtOf(prepared) ?? [])
      .toSorted((one, other) => Number(one.prepared.part.id - other.prepared.part.id));
  }

  #inDoubtOf(prepared: PreparedPart): InDoubt | undefined {
    const isUnfollowed = this.maySkip && prepared.isYes && prepared.stage !== stage.committing;
    const reason = doubtOf(prepared) ?? (isUnfollowed ? "unfollowed" : undefined);
    return reason === undefined ? undefined : { prepared, reason };
  }

  /** Applies an administrator's decision. A commit waits for earlier ones on the same keys. */
  resolve({ id, resolution }: etcd.ResolveRequest): ClusterError | undefined {
    const isCommitted = resolution === etcd.resolution.commit;
    if (!isCommitted && resolution !== etcd.resolution.abort) {
      return new ClusterError("RESOLUTION_INVALID");
    }
    const prepared = this.#prepared.get(id);
    const doubt = prepared === undefined ? undefined : this.#inDoubtOf(prepared);
    if (doubt === undefined) return new ClusterError("NOT_IN_DOUBT");
    if (isCommitted && doubt.prepared.part.txn === undefined) {
      return new ClusterError("WRITES_UNKNOWN");
    }
    if (!isCommitted && doubt.reason === "deferred") return new ClusterError("COMMIT_DEFERRED");
    this.#end({ id, isCommitted });
    this.#settle();
    return undefined;
  }

  isVoting(id: bigint): boolean {
    return this.#prepared.get(id)?.stage === stage.voting;
  }

  /** Takes what the shards found for a part. */
  vote({ id, ...evaluation }: ChainVote): void {
    const prepared = this.#prepared.get(id);
    if (prepared?.stage === stage.voting) this.#vote(prepared, evaluation);
  }

  #vote(prepared: PreparedPart, evaluation: Evaluation | undefined): void {
    const found = evaluatePart(this.#judge, { ...prepared, evaluation });
    if (found.isYes) this.#hold(prepared.part);
    const heldAt = this.#keyspace.versions.revision;
    this.#save({ ...prepared, ...found, stage: stage.voted, heldAt });
  }

  /** The shards have written a committed part. */
  applied(id: bigint): void {
    if (this.#prepared.get(id)?.stage === stage.committing) this.#remove(id);
  }

  deleteUnleased(): void {
    this.#settle();
    this.#endRevision();
  }

  isHeld(key: string): boolean {
    return this.#mayConcernAll || this.#holds.has(key) || this.#shardHolds().has(key);
  }

  /** Returns an error if a lock prevents the range from changing its home now. */
  lockOf(range: KeyRange): ClusterError | undefined {
    if (this.#doubts.touches(range)) return new ClusterError("KEY_IN_DOUBT");
    if (this.#mayConcernAll) return new ClusterError("CHAIN_BEHIND");
    const isHeld = this.#holds.touches(range) || this.#shardHolds().touches(range);
    return isHeld ? new ClusterError("KEY_HELD") : undefined;
  }

  /** Whether the chain may hold decisions that are not applied here; the leader must catch up. */
  get isBehind(): boolean {
    return !this.#backlog.isEmpty;
  }

  get maySkip(): boolean {
    return this.#backlog.maySkip;
  }

  /** Serves all unlocked keys at once, until the cluster has caught up with the chain. */
  skipBlocks(): void {
    this.#backlog.skip();
    if (!this.#holds.isEmpty) this.#backlog.add("held");
  }

  /** Marks locked keys as possibly stale: all members may have missed chain decisions. */
  leaderChanged(): void {
    if (!this.#holds.isEmpty) this.#backlog.add("held");
  }

  /** A cluster that never took part in a transaction has missed nothing. */
  get #mayConcernAll(): boolean {
    return this.#backlog.concernsAll && this.height !== undefined;
  }

  /** Whether `checkFollowed` can refuse anything. */
  get mayBlockReads(): boolean {
    return !this.#backlog.isEmpty || !this.#doubts.isEmpty || !this.#committing.isEmpty;
  }

  /** Refuses access to keys that the chain may have changed since the last applied height. */
  checkFollowed(request: Partial<etcd.InternalRaftRequest>): ClusterError | undefined {
    if (!this.mayBlockReads) return undefined;
    const ranges = [...touchedKeys(request)];
    if (ranges.some((range) => this.#doubts.touches(range))) {
      return new ClusterError("KEY_IN_DOUBT");
    }
    const isStale = (range: KeyRange): boolean =>
      this.#committing.touches(range) ||
      (this.isBehind && (this.#mayConcernAll || this.#holds.touches(range)));
    return ranges.some(isStale) ? new ClusterError("CHAIN_BEHIND") : undefined;
  }

  /** Refuses a write that must wait for a transaction's outcome. */
  checkFree(request: Partial<etcd.InternalRaftRequest>): ClusterError | undefined {
    const error = this.checkFollowed(request);
    if (error !== undefined || (this.#holds.isEmpty && this.#shardHolds().isEmpty)) return error;
    return [...writtenRanges(request)].map((range) => this.lockOf(range)).find(Boolean);
  }

  /** Returns false if the height was already applied. */
  apply(decided: etcd.ChainHeight): boolean {
    if (!this.#judge.isUnified()) this.#takeOverFromShards();
    const isNew = this.#applyHeight(decided);
    for (const part of decided.decrypted) this.#decrypted(part);
    if (decided.isCurrent) this.#backlog.clear();
    if (decided.cluster.length > 0 && !equalBytes(decided.cluster, this.cluster ?? emptyBytes)) {
      this.#store.set(clusterName, decided.cluster.slice());
    }
    this.#settle();
    return isNew;
  }

  /** A snapshot of all shards is restored as one cluster, which does what they had left. */
  #takeOverFromShards(): void {
    for (const prepared of this.waiting()) {
      const { id, txn } = prepared.part;
      if (prepared.stage === stage.voting) this.#vote(prepared, undefined);
      if (prepared.stage !== stage.committing || txn === undefined) continue;
      const isCommitted = !isWrittenSince(this.#keyspace, { txn, revision: prepared.committingAt });
      this.#finish({ id, isCommitted });
      this.#endRevision();
    }
  }

  /** Applies work that waited for a lock: deferred commits, and deleting ended leases' keys. */
  #settle(): void {
    for (const { part } of unblocked(this.inDoubt())) {
      // Two commits may write the same key, and a revision changes a key only once.
      this.#endRevision();
      this.#finish({ id: part.id, isCommitted: true });
    }
    for (const key of this.#keyspace.leases.keysLeft()) {
      if (!this.isHeld(key)) deleteUnleased(this.#keyspace, key);
    }
  }

  /** Applies a height's votes and outcomes of earlier transactions. Idempotent. */
  applyOutcomes(decided: etcd.ChainHeight): void {
    if (decided.height <= (this.height ?? 0n)) return;
    for (const answer of decided.answers) this.#follow(answer);
    for (const { id } of decided.forgotten) this.#forget(id);
    for (const part of decided.missed) this.#miss(part);
    for (const outcome of decided.outcomes) this.#end(outcome);
  }

  #applyHeight(decided: etcd.ChainHeight): boolean {
    if (decided.height <= (this.height ?? 0n)) return false;
    this.applyOutcomes(decided);
    // A transaction that ended in the height where it began needs no vote.
    const ended = new Set(decided.outcomes.map(({ id }) => id));
    for (const part of decided.parts) if (!ended.has(part.id)) this.#prepare(part, decided);
    this.#store.set(heightName, bigEndian(decided.height, numberBytes));
    return true;
  }

  /** The vote recorded on the chain overrides the local one. */
  #follow({ id, isYes }: etcd.ChainAnswer): void {
    const prepared = this.#prepared.get(id);
    if (prepared === undefined) return;
    if (prepared.isYes !== isYes) this.#holds.free(id);
    if (!prepared.isYes && isYes) this.#hold(prepared.part);
    const reached = prepared.stage === stage.voting ? stage.voted : prepared.stage;
    this.#save({ ...accepted(this.#judge, prepared), isYes, stage: reached });
  }

  /** A vote to abort decides the outcome; only after a vote to commit is it unknown. */
  #forget(id: bigint): void {
    const prepared = this.#prepared.get(id);
    if (prepared?.decision !== decision.pending || prepared.stage === stage.committing) return;
    if (prepared.isYes) this.#save({ ...prepared, isAnswered: true, decision: decision.forgotten });
    else this.#finish({ id, isCommitted: false });
  }

  #miss(part: etcd.ChainPart): void {
    if (this.#prepared.has(part.id)) return;
    this.#save({ ...no(""), part, isYes: true, isAnswered: true, decision: decision.missed });
  }

  #decrypted({ id, txn }: etcd.ChainPart): void {
    const prepared = this.#prepared.get(id);
    if (prepared === undefined || doubtOf(prepared) !== "unreadable") return;
    const part = { ...prepared.part, txn, refusal: "", sealed: emptyBytes };
    this.#holds.free(id);
    this.#hold(part);
    this.#save({ ...prepared, part });
  }

  #end(outcome: etcd.ChainOutcome): void {
    const prepared = this.#prepared.get(outcome.id);
    if (prepared === undefined || prepared.stage === stage.committing) return;
    if (outcome.isCommitted && prepared.decision === decision.missed) return;
    if (!outcome.isCommitted || !this.#mustDefer(prepared)) return this.#finish(outcome);
    // The vote may be in a skipped block.
    if (!prepared.isYes) this.#hold(prepared.part);
    this.#save({ ...accepted(this.#judge, prepared), decision: decision.committed });
  }

  /** Whether a commit cannot be applied yet, or would overtake one that may precede it. */
  #mustDefer({ part }: PreparedPart): boolean {
    if (isEncrypted(part)) return true;
    return !this.#doubts.isEmpty && lockedRanges(part).some((range) => this.#doubts.touches(range));
  }

  #finish({ id, isCommitted }: etcd.ChainOutcome): void {
    const prepared = this.#prepared.get(id);
    if (prepared === undefined) return;
    this.#doubts.free(id);
    this.#holds.free(id);
    const { txn } = prepared.part;
    if (!isCommitted || txn === undefined) return this.#remove(id);
    for (const other of outdatedBy(txn, this.#prepared.values())) {
      if (other !== prepared) this.#save({ ...other, ...no("held"), stage: stage.voted });
    }
    const isStaged = prepared.stage !== stage.local && this.#judge.isUnified();
    if (isStaged || this.#judge.isSharded(txn)) {
      // A restored root has lost the hold that makes it write its own keys.
      const { revision } = this.#keyspace.versions;
      this.#shardHolds().set({ id, revision, ranges: lockedRanges(prepared.part) });
      const begun = { decision: decision.pending, stage: stage.committing, committingAt: revision };
      return this.#save({ ...accepted(this.#judge, prepared), ...begun });
    }
    if (this.#external === undefined) carryOut(this.#keyspace, { id, txn });
    else this.#external.carryOut(txn);
    this.#remove(id);
  }

  #remove(id: bigint): void {
    this.#committing.free(id);
    this.#prepared.delete(id);
    this.#store.delete(nameOf(id));
  }

  #prepare(part: etcd.ChainPart, height: etcd.ChainHeight): void {
    const isAnswered = part.bound !== etcd.boundAnswer.open;
    const found = isAnswered
      ? boundVote(this.#judge, part)
      : judgePart(this.#judge, { part, height });
    if (found.isYes) this.#hold(part);
    this.#save({ part, isAnswered, decision: decision.pending, ...found });
  }

  #hold(part: etcd.ChainPart): void {
    const ranges = lockedRanges(part);
    if (part.txn !== undefined || ranges.length > 0) this.#holds.hold(part.id, ranges);
  }

  #trackDoubt(prepared: PreparedPart): void {
    const { part } = prepared;
    this.#committing.free(part.id);
    if (prepared.stage === stage.committing) this.#committing.hold(part.id, lockedRanges(part));
    this.#doubts.free(part.id);
    if (doubtOf(prepared) !== undefined) this.#doubts.hold(part.id, lockedRanges(part));
  }

  #save(prepared: PreparedPart): void {
    this.#prepared.set(prepared.part.id, prepared);
    this.#trackDoubt(prepared);
    this.#store.set(nameOf(prepared.part.id), preparedPartWire.encode(prepared));
  }
}

/** The names sort by transaction id. */
function nameOf(id: bigint): string {
  return partPrefix + id.toString(16).padStart(2 * numberBytes, "0");
}
