/**
 * The cluster's side of transactions across clusters, as its log has it. A height of the chain
 * brings parts, which are judged here: after a yes their keys are held and their writes lie aside,
 * until a later height brings the outcome. Two-phase commit, with the chain as its coordinator.
 */
import { bigEndian, emptyBytes, equalBytes, fromBigEndian } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import {
  ClusterError,
  storedRules,
  touchedKeys,
  type KeyRange,
  type Keyspace,
  type MachineStore,
} from "#cluster/mvcc";
import { Backlog } from "./backlog.ts";
import { carryOut, deleteName } from "./apply-part.ts";
import { Grants } from "./grants.ts";
import { KeyLocks } from "./key-locks.ts";
import { doubtOf, isEncrypted, lockedRanges, unblocked, type InDoubt } from "./in-doubt.ts";
import { checkEvaluatedPart, checkPart, keysIn, type Evaluation } from "./check-part.ts";
import { decision, preparedPartWire, type PreparedPart } from "./prepared-part.ts";
import { heldRanges, writtenRanges } from "./written-ranges.ts";

const heightName = "across/height";
const clusterName = "across/cluster";
const partPrefix = "across/part/";
const numberBytes = 8;
/** For entries of earlier releases, and for parts whose reads are not sent to the chain. */
const readsBytesDefault = 16_000;

/** Stands in for the keyspace where an external etcd has the keys. */
export interface ExternalKeys {
  evaluationOf(id: bigint): Evaluation;
  /** The part is committed, and its writes are due. */
  carryOut(txn: etcd.TxnRequest): void;
}

interface Parts {
  readonly external?: ExternalKeys | undefined;
  readonly store: MachineStore;
  readonly keyspace: Keyspace;
  /** Why the cluster takes no such write now, whoever asks. */
  readonly refusalOf: (request: etcd.InternalRaftRequest) => ClusterError | undefined;
  /** Whether this cluster is the home of all its keys. */
  readonly isLockable: (txn: etcd.TxnRequest) => boolean;
  /** Ends the revision of what was written so far, and tells the watches. */
  readonly endRevision: () => void;
}

export class CrossClusterState {
  readonly grants: Grants;
  readonly #store: MachineStore;
  readonly #keyspace: Keyspace;
  readonly #refusalOf: Parts["refusalOf"];
  readonly #isLockable: Parts["isLockable"];
  readonly #endRevision: Parts["endRevision"];
  readonly #external: ExternalKeys | undefined;
  readonly #holds = new KeyLocks();
  /** The locks of in-doubt transactions, which stop linearizable reads too. */
  readonly #doubts = new KeyLocks();
  readonly #backlog: Backlog;
  readonly #prepared = new Map<bigint, PreparedPart>();

  constructor({ store, keyspace, refusalOf, isLockable, endRevision, external }: Parts) {
    this.#external = external;
    this.#isLockable = isLockable;
    this.#store = store;
    this.#keyspace = keyspace;
    this.#refusalOf = refusalOf;
    this.#endRevision = endRevision;
    this.#backlog = new Backlog(store);
    this.grants = new Grants(store);
  }

  /** The store holds what a load brought. */
  loaded(): void {
    this.#backlog.loaded();
    for (const [, encoded] of this.#store.scan(partPrefix)) {
      const prepared = preparedPartWire.decode(encoded, storedRules);
      this.#prepared.set(prepared.part.id, prepared);
      if (prepared.isYes) this.#hold(prepared.part);
      this.#trackDoubt(prepared);
    }
  }

  /** The last height of the chain that took effect. */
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

  /** In the order of the chain. */
  inDoubt(): readonly InDoubt[] {
    if (this.#doubts.isEmpty && !this.maySkip) return [];
    return this.waiting()
      .flatMap((prepared) => this.#inDoubtOf(prepared) ?? [])
      .toSorted((one, other) => Number(one.prepared.part.id - other.prepared.part.id));
  }

  #inDoubtOf(prepared: PreparedPart): InDoubt | undefined {
    const isUnfollowed = this.maySkip && prepared.isYes;
    const reason = doubtOf(prepared) ?? (isUnfollowed ? "unfollowed" : undefined);
    return reason === undefined ? undefined : { prepared, reason };
  }

  /** An administrator's decision. A commit is applied after those that precede it on its keys. */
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

  isHeld(key: string): boolean {
    return this.#mayConcernAll || this.#holds.has(key);
  }

  /** Why the range cannot change its home now. */
  lockOf(range: KeyRange): ClusterError | undefined {
    if (this.#doubts.touches(range)) return new ClusterError("KEY_IN_DOUBT");
    if (this.#mayConcernAll) return new ClusterError("CHAIN_BEHIND");
    return this.#holds.touches(range) ? new ClusterError("KEY_HELD") : undefined;
  }

  /** Whether the chain may have decided what is not followed here: a leader has to look. */
  get isBehind(): boolean {
    return !this.#backlog.isEmpty;
  }

  /** Whether the cluster goes on where blocks are gone. */
  get maySkip(): boolean {
    return this.#backlog.maySkip;
  }

  /** Serves its keys at once, but for those that are held; lasts until it has caught up. */
  skipBlocks(): void {
    this.#backlog.skip();
    if (!this.#holds.isEmpty) this.#backlog.add("held");
  }

  /** All members may have been away before, while the chain went on. */
  leaderChanged(): void {
    if (!this.#holds.isEmpty) this.#backlog.add("held");
  }

  /** One that never took part has missed nothing. */
  get #mayConcernAll(): boolean {
    return this.#backlog.concernsAll && this.height !== undefined;
  }

  /** Whether `checkFollowed` can refuse anything. */
  get mayBlockReads(): boolean {
    return !this.#backlog.isEmpty || !this.#doubts.isEmpty;
  }

  /** Refuses a read or write of keys that the chain may have changed without the cluster. */
  checkFollowed(request: Partial<etcd.InternalRaftRequest>): ClusterError | undefined {
    if (!this.mayBlockReads) return undefined;
    const ranges = [...touchedKeys(request)];
    if (ranges.some((range) => this.#doubts.touches(range))) {
      return new ClusterError("KEY_IN_DOUBT");
    }
    const isBehind =
      this.isBehind && ranges.some((range) => this.#mayConcernAll || this.#holds.touches(range));
    return isBehind ? new ClusterError("CHAIN_BEHIND") : undefined;
  }

  /** Whether a write has to wait for an outcome, or for the cluster to know of it. */
  checkFree(request: Partial<etcd.InternalRaftRequest>): ClusterError | undefined {
    const error = this.checkFollowed(request);
    if (error !== undefined || this.#holds.isEmpty) return error;
    for (const range of writtenRanges(request)) {
      if (this.#holds.touches(range)) return new ClusterError("KEY_HELD");
    }
    return undefined;
  }

  /** False for a height that is not above the last one: it has taken effect before. */
  apply(news: etcd.ChainHeight): boolean {
    const isNew = this.#applyNews(news);
    for (const part of news.decrypted) this.#decrypted(part);
    if (news.isCurrent) this.#backlog.clear();
    if (news.cluster.length > 0 && !equalBytes(news.cluster, this.cluster ?? emptyBytes)) {
      this.#store.set(clusterName, news.cluster.slice());
    }
    this.#settle();
    return isNew;
  }

  /** Does what waited for a lock: deferred commits, and the deletion of keys without a lease. */
  #settle(): void {
    for (const { part } of unblocked(this.inDoubt())) {
      // They may write the same key, which one revision changes once.
      this.#endRevision();
      this.#finish({ id: part.id, isCommitted: true });
    }
    for (const key of this.#keyspace.leases.keysLeft()) {
      if (!this.isHeld(key)) deleteName(this.#keyspace, key);
    }
  }

  /** What a height says of earlier transactions. Applying it again changes nothing. */
  applyOutcomes(news: etcd.ChainHeight): void {
    if (news.height <= (this.height ?? 0n)) return;
    for (const answer of news.answers) this.#follow(answer);
    for (const { id } of news.forgotten) this.#forget(id);
    for (const part of news.missed) this.#miss(part);
    for (const outcome of news.outcomes) this.#end(outcome);
  }

  #applyNews(news: etcd.ChainHeight): boolean {
    if (news.height <= (this.height ?? 0n)) return false;
    this.applyOutcomes(news);
    // What ended in the height that brought it needs no answer.
    const ended = new Set(news.outcomes.map(({ id }) => id));
    for (const part of news.parts) if (!ended.has(part.id)) this.#prepare(part, news);
    this.#store.set(heightName, bigEndian(news.height, numberBytes));
    return true;
  }

  /** What the chain has as this cluster's answer counts, whatever was found here. */
  #follow({ id, isYes }: etcd.ChainAnswer): void {
    const prepared = this.#prepared.get(id);
    if (prepared === undefined) return;
    if (prepared.isYes !== isYes) this.#holds.free(id);
    if (!prepared.isYes && isYes) this.#hold(prepared.part);
    this.#save({ ...prepared, isYes, isAnswered: true });
  }

  /** A vote to abort decides the outcome; only after a vote to commit is it unknown. */
  #forget(id: bigint): void {
    const prepared = this.#prepared.get(id);
    if (prepared?.decision !== decision.pending) return;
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
    if (prepared === undefined) return;
    if (outcome.isCommitted && prepared.decision === decision.missed) return;
    if (!outcome.isCommitted || !this.#mustDefer(prepared)) return this.#finish(outcome);
    // The vote may stand in a skipped block.
    if (!prepared.isYes) this.#hold(prepared.part);
    this.#save({ ...prepared, isYes: true, isAnswered: true, decision: decision.committed });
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
    if (isCommitted && txn !== undefined) {
      if (this.#external === undefined) carryOut(this.#keyspace, txn);
      else this.#external.carryOut(txn);
    }
    this.#prepared.delete(id);
    this.#store.delete(nameOf(id));
  }

  #prepare(part: etcd.ChainPart, height: etcd.ChainHeight): void {
    const isAnswered = part.bound !== etcd.boundAnswer.open;
    const found = isAnswered ? this.#bound(part) : this.#judge(part, height);
    if (found.isYes) this.#hold(part);
    this.#save({ part, isAnswered, decision: decision.pending, ...found });
  }

  /** The cluster has answered before, and has forgotten it: nothing is asked anew. */
  #bound({ txn, bound }: etcd.ChainPart): Found {
    const isYes = bound === etcd.boundAnswer.yes;
    const ranges = isYes && txn !== undefined ? heldRanges(txn) : [];
    return { isYes, reason: "", reads: undefined, keysHeld: keysIn(this.#keyspace, ranges) };
  }

  #judge(part: etcd.ChainPart, height: etcd.ChainHeight): Found {
    const { txn, account, deadline } = part;
    if (txn === undefined) return no(part.refusal);
    const isFull = this.#refusalOf({ ...etcd.internalRaftRequestWire.empty(), txn }) !== undefined;
    if (isFull) return no("space");
    if (!this.#isLockable(txn)) return no("replica");
    const checked = {
      txn,
      account,
      keyspace: this.#keyspace,
      grants: this.grants,
      holds: this.#holds,
      keysLeft: height.accountKeysMax - this.#keysHeldBy(account),
      readsBytesMax: readsBytesMaxOf(part, height),
    };
    const evaluation = this.#external?.evaluationOf(part.id);
    const judged = evaluation ? checkEvaluatedPart(checked, evaluation) : checkPart(checked);
    if (judged.kind === "refused") return no(judged.error);
    if (deadline - height.height > height.deadlineHeightsMax) return no("deadline");
    const keysHeld = evaluation?.keysHeld ?? keysIn(this.#keyspace, heldRanges(txn));
    return { isYes: true, reason: "", reads: judged.value, keysHeld };
  }

  #keysHeldBy(account: Uint8Array): number {
    let count = 0;
    for (const { part, keysHeld } of this.#prepared.values()) {
      if (equalBytes(part.account, account)) count += keysHeld;
    }
    return count;
  }

  #hold(part: etcd.ChainPart): void {
    const ranges = lockedRanges(part);
    if (part.txn !== undefined || ranges.length > 0) this.#holds.hold(part.id, ranges);
  }

  #trackDoubt(prepared: PreparedPart): void {
    const { part } = prepared;
    this.#doubts.free(part.id);
    if (doubtOf(prepared) !== undefined) this.#doubts.hold(part.id, lockedRanges(part));
  }

  #save(prepared: PreparedPart): void {
    this.#prepared.set(prepared.part.id, prepared);
    this.#trackDoubt(prepared);
    this.#store.set(nameOf(prepared.part.id), preparedPartWire.encode(prepared));
  }
}

type Found = Pick<PreparedPart, "isYes" | "reason" | "reads" | "keysHeld">;

function no(reason: string): Found {
  return { isYes: false, reason, reads: undefined, keysHeld: 0 };
}

/** In the order of the numbers. */
function nameOf(id: bigint): string {
  return partPrefix + id.toString(16).padStart(2 * numberBytes, "0");
}

function readsBytesMaxOf({ replyKey }: etcd.ChainPart, { answerLimits }: etcd.ChainHeight): number {
  const limits = replyKey.length > 0 ? answerLimits : undefined;
  return limits?.readsBytesMax ?? readsBytesDefault;
}
