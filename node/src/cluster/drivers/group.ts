/** One Raft group on this member: runs each `ready` in order, and applies committed entries. */
import { refused } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClusterError, type ClusterErrorCode } from "#cluster/mvcc";
import type { Clock, Entropy, Log, Timers } from "#ports";
import {
  messageType,
  RaftError,
  RawNode,
  type ConfChange,
  type ConfState,
  type Entry,
  type MemoryStorage,
  type Message,
  type Ready,
  type Snapshot,
  type Status,
} from "#cluster/raft";
import type { RaftLog } from "#cluster/stores";
import { CommitNotices } from "./commit-notices.ts";
import { inBatches } from "./in-batches.ts";
import { clusterLimits } from "./limits.ts";
import type { Stamp } from "./history/proposal-stamps.ts";
import { keepAlives } from "./membership/keep-alives.ts";
import { Proposals, type Answer } from "./proposals.ts";
import { ReadRounds } from "./read-rounds.ts";
import type { SlowSyncs } from "./upkeep/slow-syncs.ts";

export interface GroupParts {
  readonly number: number;
  readonly memberId: number;
  readonly raftLog: RaftLog;
  /** Opens the group's log, from the position of the saved state. */
  readonly open: () => MemoryStorage;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly entropy: Entropy;
  readonly log: Log;
  readonly stamp: Stamp;
  /** Sends messages to other members; undeliverable ones are reported back. */
  readonly send: (messages: readonly Message[]) => void;
  /** Whether every follower waits only for its own proposals and reads; see `CommitNotices`. */
  readonly isSoleGroup?: () => boolean;
  /** Replaces our state with the one that came with this snapshot. */
  readonly install: (snapshot: Snapshot) => Promise<void>;
  /**
   * Applies committed entries. If they must wait for other groups, returns a promise of whether a
   * snapshot replaced the state meanwhile.
   */
  readonly apply: (entries: readonly Entry[]) => Promise<boolean> | undefined;
  readonly appliedIndex: () => number;
  readonly appended: (entries: readonly Entry[]) => void;
  readonly applied: () => void;
  readonly syncs: SlowSyncs;
  readonly failed: (error: unknown) => void;
}

interface Write {
  readonly id: number;
  readonly bytes: Uint8Array;
}

type Proposal = Write | ConfChange;

const noRequest = etcd.internalRaftRequestWire.empty();
const { messageBytes, inflightMessagesMax, uncommittedBytesMax } = clusterLimits;
const perMessage = { bytesOf: ({ bytes }: Write): number => bytes.length, bytesMax: messageBytes };
/**
 * Messages that a leader may send before its own log is synced (Ongaro's thesis, section 10.2.1).
 */
const early: ReadonlySet<number> = new Set([
  messageType.append,
  messageType.heartbeat,
  messageType.snapshot,
]);

export class Group {
  readonly #parts: GroupParts;
  #storage: MemoryStorage;
  #raft: RawNode;
  readonly #proposals: Proposals;
  readonly #reads: ReadRounds;
  readonly #notices: CommitNotices;
  /** Proposals since the last `ready`, which are batched into the same messages. */
  #gathered: Proposal[] = [];
  /** Proposals that no leader has taken yet. */
  readonly #unsent: Proposal[] = [];
  #awaited: {
    readonly isSo: (status: Status) => boolean;
    readonly resolve: () => void;
  }[] = [];
  #working: Promise<void> | undefined;
  #busyTicks = 0;
  #isClosed = false;

  constructor(parts: GroupParts) {
    this.#parts = parts;
    const { clock, entropy } = parts;
    this.#storage = parts.open();
    this.#raft = this.#createRaft();
    this.#proposals = new Proposals({ clock, entropy });
    this.#reads = new ReadRounds({ clock, entropy, ask: (context) => this.#ask(context) });
    this.#notices = new CommitNotices({ ...parts, mayDelay: parts.isSoleGroup ?? (() => false) });
  }

  get status(): Status {
    return this.#raft.status();
  }

  get summary(): Pick<Status, "lead" | "hardState"> {
    return this.#raft.summary();
  }

  get storage(): MemoryStorage {
    return this.#storage;
  }

  /** Proposes the request, and resolves with the result of applying it here. */
  propose(request: Partial<etcd.InternalRaftRequest>): Promise<Answer> {
    return this.#propose(request, (write) => this.#offer(write));
  }

  /** As `propose`, for the leader's own decisions, which must never reach a later leader. */
  order(request: Partial<etcd.InternalRaftRequest>): Promise<Answer> {
    return this.#propose(request, ({ id, bytes }) => {
      const leads = this.status.role === "leader";
      if (!leads || !this.#offerOnce([id], () => this.#raft.propose(bytes))) {
        this.#proposals.settle(id, refused(new ClusterError("NOT_LEADER")));
      }
    });
  }

  #propose(
    request: Partial<etcd.InternalRaftRequest>,
    offer: (write: Write) => void,
  ): Promise<Answer> {
    if (this.#isClosed) return Promise.resolve(refused(new ClusterError("STOPPED")));
    const waiting = this.#proposals.add();
    if (waiting === undefined)
      return Promise.resolve(refused(new ClusterError("REQUESTS_TOO_MANY")));
    const { id, answer } = waiting;
    offer({ id, bytes: this.#encode({ ...noRequest, ...request, id: BigInt(id) }) });
    return answer;
  }

  #encode(entry: Parameters<Stamp>[0]): Uint8Array {
    this.#parts.stamp(entry);
    return etcd.internalRaftRequestWire.encode(entry);
  }

  /** Resolves when the change is applied here. */
  proposeMember(change: Omit<ConfChange, "id">): Promise<Answer> {
    const waiting = this.#proposals.add();
    if (waiting === undefined)
      return Promise.resolve(refused(new ClusterError("REQUESTS_TOO_MANY")));
    const { id, answer } = waiting;
    this.#offer({ ...change, id });
    return answer;
  }

  /** Proposes without waiting for a result; the request may get lost. */
  tell(request: Partial<etcd.InternalRaftRequest>): void {
    const bytes = this.#encode({ ...noRequest, ...request });
    this.#offerOnce([], () => this.#raft.propose(bytes));
  }

  /** Resolves the proposal of an entry that has been applied. */
  settle(id: number, answer: Answer): void {
    this.#proposals.settle(id, answer);
  }

  /** Call when an entry of this term has been applied. */
  passed(term: number): void {
    this.#proposals.passed(term);
  }

  /** Fails all waiting proposals, which will never be applied from this log. */
  refuseAll(code: ClusterErrorCode): void {
    this.#proposals.refuseAll(code);
  }

  applyConfChange(change: ConfChange): ConfState {
    return this.#raft.applyConfChange(change);
  }

  /** A linearizable read barrier: resolves once all earlier commits are applied here. */
  read(): Promise<void> {
    return this.#reads.read();
  }

  /** As `read`, which a deposed leader passes too. @throws ClusterError `LEADER_CHANGED` */
  async readAsLeader(term: number): Promise<void> {
    await this.read();
    const { role, hardState } = this.status;
    if (role !== "leader" || hardState.term !== term) throw new ClusterError("LEADER_CHANGED");
  }

  receive(message: Message): void {
    if (message.type === messageType.propose) this.#notices.proposed(message.from);
    this.#tell(() => this.#raft.step(message));
  }

  transferLeader(to: number): void {
    this.#tell(() => this.#raft.transferLeader(to));
  }

  reportUnreachable(id: number): void {
    this.#tell(() => this.#raft.reportUnreachable(id));
  }

  reportSnapshot(id: number, isDelivered: boolean): void {
    this.#tell(() => this.#raft.reportSnapshot(id, isDelivered));
  }

  /** Resolves when the status satisfies the condition, which is checked on every tick. */
  until(isSo: (status: Status) => boolean): Promise<void> {
    return new Promise((resolve) => this.#awaited.push({ isSo, resolve }));
  }

  tick(): void {
    const { status } = this;
    this.#awaited = this.#awaited.filter(({ isSo, resolve }) => {
      if (isSo(status)) resolve();
      return !isSo(status);
    });
    this.#proposals.expire();
    this.#offerAgain();
    this.#reads.tick();
    this.#tell(() => this.#raft.tick());
  }

  /** Replaces `tick` while entries are being applied: Raft cannot send before they are done. */
  tickBusy(): void {
    if (this.#isClosed || ++this.#busyTicks > clusterLimits.busyTicksMax) return;
    this.#parts.send(keepAlives(this.status));
  }

  /** Lets this follower vote at once, and holds its proposals back for the next leader. */
  forgetLeader(): void {
    this.#tell(() => this.#raft.forgetLeader());
  }

  /** Starts an election at once. */
  campaign(): void {
    this.#tell(() => this.#raft.campaign());
  }

  /** Resolves after any write in progress. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#proposals.close();
    this.#reads.close();
    this.#notices.flush();
    await this.#working;
  }

  /** Proposes with the next `ready`, or as soon as a leader takes it. */
  #offer(proposal: Proposal): void {
    this.#tell(() => this.#gathered.push(proposal));
  }

  #offerGathered(): void {
    if (this.#gathered.length === 0) return;
    const writes: Write[] = [];
    for (const proposal of this.#gathered.splice(0)) {
      if ("bytes" in proposal) writes.push(proposal);
      else if (!this.#offerOnce([proposal.id], () => this.#raft.proposeConfChange(proposal))) {
        this.#unsent.push(proposal);
      }
    }
    for (const portion of inBatches(writes, perMessage)) {
      const ids = portion.map(({ id }) => id);
      const propose = (): void => this.#raft.proposeAll(portion.map(({ bytes }) => bytes));
      if (!this.#offerOnce(ids, propose)) for (const write of portion) this.#unsent.push(write);
    }
  }

  /** Drops timed-out proposals: applied much later, they would undo newer writes. */
  #offerAgain(): void {
    const waiting = this.#unsent.splice(0).filter(({ id }) => this.#proposals.isWaiting(id));
    this.#gathered = [...waiting, ...this.#gathered];
  }

  /** Returns false if Raft drops the proposal, as when there is no leader. */
  #offerOnce(ids: readonly number[], propose: () => void): boolean {
    let isTaken = true;
    this.#tell(() => {
      try {
        propose();
        const { term } = this.summary.hardState;
        for (const id of ids) this.#proposals.sent(id, term);
      } catch (error) {
        if (!(error instanceof RaftError) || error.code !== "PROPOSAL_DROPPED") throw error;
        isTaken = false;
      }
    });
    return isTaken;
  }

  #tell(say: () => void): void {
    if (this.#isClosed) return;
    try {
      say();
    } catch (error) {
      // A peer may send an invalid message, for example after it was removed.
      if (!(error instanceof RaftError)) throw error;
      this.#parts.log.write("debug", "a message was not taken", { err: error });
    }
    this.#working ??= this.#work();
  }

  async #work(): Promise<void> {
    try {
      // Proposals from the same event loop turn share one write.
      await this.#parts.timers.pause();
      for (;;) {
        this.#offerGathered();
        if (this.#isClosed || !this.#raft.hasReady()) return;
        await this.#do(this.#raft.ready());
      }
    } catch (error) {
      this.#isClosed = true;
      this.#parts.failed(error);
    } finally {
      this.#working = undefined;
    }
  }

  async #do(ready: Ready): Promise<void> {
    const { send, install, apply, clock } = this.#parts;
    const leads = this.summary.lead === this.#parts.memberId;
    const isEarly = ({ type }: Message): boolean => leads && early.has(type);
    const messages = this.#notices.filter(ready);
    send(messages.filter(isEarly));
    if (ready.snapshot !== undefined) await install(ready.snapshot);
    const synced = this.#keep(ready);
    // Committed entries were synced earlier, so they need not wait for the new ones.
    this.#busyTicks = 0;
    const waited = apply(ready.committedEntries);
    this.#parts.appended(ready.entries);
    if (synced !== undefined) {
      const startMs = clock.monotonicMs();
      await synced;
      this.#parts.syncs.note(clock.monotonicMs() - startMs);
    }
    send(messages.filter((message) => !isEarly(message)));
    if (waited !== undefined && (await waited)) return this.#reopen();
    for (const state of ready.readStates) this.#reads.answered(state);
    this.#raft.advance(ready);
    this.#reads.applied(this.#parts.appliedIndex());
    this.#parts.applied();
    if (ready.softState === undefined) return;
    this.#offerAgain();
    this.#reads.askAgain();
  }

  /** Writes the `ready` to the log. Returns the sync's promise, if anything depends on it. */
  #keep({ hardState, snapshot: start, entries, mustSync }: Ready): Promise<void> | undefined {
    const { raftLog, number } = this.#parts;
    if (hardState !== undefined || start !== undefined || entries.length > 0) {
      raftLog.append(number, { hardState, start, entries });
    }
    return mustSync || start !== undefined ? raftLog.sync() : undefined;
  }

  /** Reopens Raft as after a restart: the log may end before or after the current state. */
  #reopen(): void {
    this.#storage = this.#parts.open();
    this.#raft = this.#createRaft();
    this.#reads.applied(this.#parts.appliedIndex());
  }

  #createRaft(): RawNode {
    const { memberId, entropy } = this.#parts;
    return new RawNode({
      id: memberId,
      storage: this.#storage,
      random: (bound) => new DataView(entropy.bytes(4).buffer).getUint32(0) % bound,
      electionTick: clusterLimits.electionTicks,
      heartbeatTick: clusterLimits.heartbeatTicks,
      applied: this.#storage.snapshot().metadata.index,
      maxSizePerMessage: messageBytes,
      maxInflightMessages: inflightMessagesMax,
      maxInflightBytes: clusterLimits.inflightBytesMax,
      maxCommittedSizePerReady: clusterLimits.appliedBytesMax,
      maxUncommittedSize: uncommittedBytesMax,
      checkQuorum: true,
      preVote: true,
      stepDownOnRemoval: true,
      readerConfirms: true,
    });
  }

  #ask(context: Uint8Array): void {
    this.#tell(() => this.#raft.readIndex(context));
  }
}
