/**
 * Applies committed entries to this member's single state, and answers waiting proposals. The first
 * group's log sets the order: it names which entries of the other groups come next.
 */
import { refused, type Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClusterError, decodeLogEntry } from "#cluster/mvcc";
import type { Clock, Timers } from "#ports";
import {
  confChangeType,
  decodeConfChange,
  entryType,
  none,
  type ConfChange,
  type Entry,
} from "#cluster/raft";
import type { Group } from "./group.ts";
import { clusterLimits } from "./limits.ts";
import { replaceLeader } from "./membership/succession.ts";
import type { PartitionGroups } from "./partition-groups.ts";
import type { Answer } from "./proposals.ts";
import type { SavedState } from "./saved-state.ts";
import type { Pacing } from "./upkeep/pacing.ts";

const noRequest = etcd.internalRaftRequestWire.empty();

/** Returns the entries that must wait for another group's entry. */
type Applying = Work<readonly Entry[]>;

interface Caller {
  readonly resolve: (isReplaced: boolean) => void;
  readonly reject: (error: unknown) => void;
}

/** Entries of the first group that wait for an entry of another group. */
interface Waiting extends Caller {
  readonly entries: readonly Entry[];
}

export class Applier {
  readonly #state: SavedState;
  readonly #first: Group;
  readonly #others: PartitionGroups;
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #pacing: Pacing;
  #waiting: Waiting | undefined;
  #isClosed = false;

  constructor(parts: {
    readonly state: SavedState;
    readonly first: Group;
    readonly others: PartitionGroups;
    readonly clock: Clock;
    readonly timers: Timers;
    readonly pacing: Pacing;
  }) {
    this.#pacing = parts.pacing;
    this.#clock = parts.clock;
    this.#timers = parts.timers;
    this.#state = parts.state;
    this.#first = parts.first;
    this.#others = parts.others;
  }

  get isWaiting(): boolean {
    return this.#waiting !== undefined;
  }

  /**
   * Applies entries of the first group. If they take long or wait for another group, returns a
   * promise of whether a snapshot replaced the state meanwhile.
   */
  apply(entries: readonly Entry[]): Promise<boolean> | undefined {
    const work = this.#applyAll(entries);
    const left = this.#runSlice(work);
    if (left?.length === 0) return undefined;
    const done = new Promise<boolean>((resolve, reject) => {
      this.#goOnWith(work, { left, caller: { resolve, reject } });
    });
    // Avoid an unhandled rejection while the group is still awaiting its log's sync.
    done.catch(() => undefined);
    return done;
  }

  /** Call when another group's log has grown. */
  goOn(): void {
    const waiting = this.#waiting;
    if (waiting === undefined) return;
    this.#waiting = undefined;
    const work = this.#applyAll(waiting.entries);
    this.#goOnWith(work, { left: this.#runSlice(work), caller: waiting });
  }

  /** Installs a snapshot, which also unblocks entries that wait for a missing one. */
  async replace(install: () => Promise<void>): Promise<void> {
    const waiting = this.#waiting;
    if (waiting === undefined) return;
    this.#waiting = undefined;
    await install();
    waiting.resolve(true);
  }

  /** Releases any waiting caller. */
  close(): void {
    this.#isClosed = true;
    const waiting = this.#waiting;
    this.#waiting = undefined;
    waiting?.resolve(false);
  }

  /** Returns undefined if the work has to pause. */
  #runSlice(work: Applying): readonly Entry[] | undefined {
    const endMs = this.#clock.monotonicMs() + clusterLimits.applySliceMs;
    for (let steps = 0; steps < clusterLimits.applySliceSteps; steps++) {
      const step = this.#state.change(() => work.next());
      if (step.done === true) return step.value;
      if (this.#clock.monotonicMs() >= endMs || this.#state.isBacklogged) break;
    }
    return undefined;
  }

  #goOnWith(
    work: Applying,
    { left, caller }: { readonly left: readonly Entry[] | undefined; readonly caller: Caller },
  ): void {
    if (left === undefined) {
      const resume = (): void => {
        this.#state.applying = undefined;
        this.#goOnWith(work, { left: this.#runSlice(work), caller });
      };
      const relieve = (): Promise<void> => this.#pacing.stalled(this.#state.relieve());
      const paused = this.#timers.pause();
      const { isBacklogged } = this.#state;
      const ready = isBacklogged ? paused.then(relieve) : paused;
      // A save waits for this very promise, and so resumes before the caller's next batch.
      const applying = ready.then(resume);
      this.#state.applying = applying;
      applying.catch(caller.reject);
    } else if (left.length === 0 || this.#isClosed) caller.resolve(false);
    else this.#waiting = { ...caller, entries: left };
  }

  /** Short entries never yield, but a batch of them may read and change many pages. */
  get #isPauseDue(): boolean {
    return this.#state.machine.storage.cache.isPauseDue() || this.#state.isBacklogged;
  }

  *#applyAll(entries: readonly Entry[]): Applying {
    let done = 0;
    for (const entry of entries) {
      // An installed snapshot may be ahead of the log that it came with.
      if (entry.index > this.#state.place.index && !(yield* this.#applyEntry(entry))) {
        return entries.slice(done);
      }
      done++;
      if (this.#isPauseDue) yield;
    }
    return [];
  }

  /**
   * Returns false if the entry has to wait.
   * @yields within a long entry
   */
  *#applyEntry(entry: Entry): Work<boolean> {
    if (entry.type === entryType.confChange) this.#applyChange(entry);
    else if (!(yield* this.#applyRequest(entry))) return false;
    if (entry.term > this.#state.place.term) {
      this.#state.machine.across.leaderChanged();
      this.#first.passed(entry.term);
    }
    this.#state.observer?.applied(entry);
    this.#state.place = { index: entry.index, term: entry.term };
    this.#state.replayBytes += entry.data.length;
    return true;
  }

  *#applyRequest({ index, data }: Entry): Work<boolean> {
    const request = data.length === 0 ? noRequest : yield* decodeLogEntry(data);
    const { clusterMemberAttrSet: described, partitions } = request;
    if (partitions?.order !== undefined && !(yield* this.#applyOrder(partitions.order)))
      return false;
    if (described?.attributes !== undefined) {
      const member = this.#state.members.get(Number(described.memberId));
      if (member !== undefined) this.#state.members.set({ ...member, ...described.attributes });
    }
    const error = partitions?.split === undefined ? undefined : this.#split(partitions.split.key);
    const work = this.#state.machine.applyInSteps({ index, request });
    const answer = yield* this.#pacing.observed(request, work);
    if (request.id > 0n) {
      this.#first.settle(Number(request.id), error === undefined ? answer : refused(error));
    }
    return true;
  }

  /**
   * The named entry is committed, so a local entry with its index and term is the same one.
   * @yields within a long entry
   */
  *#applyOrder({ group, index, term }: etcd.PartitionOrder): Work<boolean> {
    const { partitions, machine } = this.#state;
    const known = partitions.group(group);
    // The group was replaced, or this order is a duplicate.
    if (known === undefined || index <= known.place.index) return true;
    const entries = this.#others.entriesFrom(known, { index, term });
    if (entries === undefined) return false;
    const answering = this.#others.get(group);
    let passed = known.place.term;
    for (const entry of entries) {
      if (entry.data.length > 0) {
        const request = yield* decodeLogEntry(entry.data);
        const answer = yield* this.#pacing.observed(request, machine.applyBefore(request));
        this.#state.observer?.ordered(entry);
        answering?.settle(Number(request.id), answer);
      }
      this.#state.replayBytes += entry.data.length;
      if (entry.term > passed) answering?.passed(entry.term);
      passed = entry.term;
      if (this.#isPauseDue) yield;
    }
    if (partitions.applied(group, { index, term })) this.#others.follow();
    return true;
  }

  #split(key: Uint8Array): ClusterError | undefined {
    const error = this.#state.partitions.split(key, this.#state.confState);
    if (error === undefined) this.#others.follow();
    return error;
  }

  #applyChange({ index, data }: Entry): void {
    const change = decodeConfChange(data);
    const error = this.#refusalOf(change);
    const accepted = error === undefined ? change : { ...change, nodeId: none };
    this.#state.confState = this.#first.applyConfChange(accepted);
    if (error === undefined) this.#changeMembers(change, index);
    const outcome = this.#state.machine.apply({ index, request: noRequest });
    const answer: Answer = error === undefined ? outcome : refused(error);
    this.#first.settle(change.id, answer);
    if (error === undefined && change.type === confChangeType.removeNode) {
      replaceLeader(this.#first, { gone: change.nodeId, timers: this.#timers });
    }
  }

  /** Deterministic on every member, whichever one proposed the change. */
  #refusalOf({ type, nodeId, context }: ConfChange): ClusterError | undefined {
    const { members } = this.#state;
    const known = members.get(nodeId);
    if (type === confChangeType.removeNode || type === confChangeType.updateNode) {
      return known === undefined ? new ClusterError("MEMBER_NOT_FOUND") : undefined;
    }
    const { isLearner, peerUrls } = etcd.memberWire.decode(context);
    if (known !== undefined) {
      const isPromotion = known.isLearner && !isLearner;
      return isPromotion ? undefined : new ClusterError("MEMBER_EXISTS");
    }
    const isTaken = members
      .list()
      .some((one) => one.peerUrls.some((url) => peerUrls.includes(url)));
    return isTaken ? new ClusterError("PEER_URL_EXISTS") : undefined;
  }

  #changeMembers({ type, nodeId, context }: ConfChange, index: number): void {
    const { members, partitions, confState, admissions } = this.#state;
    if (type === confChangeType.removeNode) admissions.delete(nodeId);
    else if (members.get(nodeId) === undefined) admissions.set(nodeId, index);
    if (type === confChangeType.removeNode) members.remove(nodeId);
    else members.set(etcd.memberWire.decode(context));
    if (type === confChangeType.updateNode || partitions.isWhole) return;
    partitions.renew(confState);
    this.#others.follow();
  }
}
