/**
 * One Raft group on this member: does what `ready` asks for, in its order, and applies what is
 * committed.
 */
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
import { inBatches } from "./in-batches.ts";
import { clusterLimits } from "./limits.ts";
import { Proposals, type Answer } from "./proposals.ts";
import { ReadRounds } from "./read-rounds.ts";

export interface GroupParts {
  readonly number: number;
  readonly memberId: number;
  readonly raftLog: RaftLog;
  /** The group's log, from where its state has come to. */
  readonly open: () => MemoryStorage;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly entropy: Entropy;
  readonly log: Log;
  /** Takes messages to other members; what cannot be delivered is reported back. */
  readonly send: (messages: readonly Message[]) => void;
  /** Puts the state that came with this snapshot in the place of ours. */
  readonly install: (snapshot: Snapshot) => Promise<void>;
  /**
   * Takes what is committed. A promise where it has to wait for entries of other groups: whether
   * another state has taken the place of ours meanwhile.
   */
  readonly apply: (entries: readonly Entry[]) => Promise<boolean> | undefined;
  /** The last entry that is applied. */
  readonly appliedIndex: () => number;
  /** After entries were applied. */
  readonly applied: () => void;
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
/** A leader sends these while its own disk still works (Ongaro's dissertation, section 10.2.1). */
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
  /** Those that came since the last `ready`: they share their messages and the answers to them. */
  #gathered: Proposal[] = [];
  /** Proposals that no leader has taken yet. */
  readonly #unsent: Proposal[] = [];
  #awaited: {
    readonly isSo: (status: Status) => boolean;
    readonly resolve: () => void;
  }[] = [];
  #working: Promise<void> | undefined;
  #isClosed = false;

  constructor(parts: GroupParts) {
    this.#parts = parts;
    const { clock, entropy } = parts;
    this.#storage = parts.open();
    this.#raft = this.#createRaft();
    this.#proposals = new Proposals({ clock, entropy });
    this.#reads = new ReadRounds({ clock, entropy, ask: (context) => this.#ask(context) });
  }

  get status(): Status {
    return this.#raft.status();
  }

  get summary(): Pick<Status, "lead" | "hardState"> {
    return this.#raft.summary();
  }

  /** The log as Raft reads it. */
  get storage(): MemoryStorage {
    return this.#storage;
  }

  /** Orders the request through the log; resolves with what applying it here gave. */
  propose(request: Partial<etcd.InternalRaftRequest>): Promise<Answer> {
    return this.#propose(request, (write) => this.#offer(write));
  }

  /**
   * The same for what this member decides as the leader: the next one, who knows better, must not
   * get it late.
   */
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
    const waiting = this.#proposals.add();
    if (waiting === undefined)
      return Promise.resolve(refused(new ClusterError("REQUESTS_TOO_MANY")));
    const { id, answer } = waiting;
    const whole = { ...noRequest, ...request, id: BigInt(id) };
    const bytes = etcd.internalRaftRequestWire.encode(whole);
    offer({ id, bytes });
    return answer;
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

  /** Nobody waits for an answer: it may get lost. */
  tell(request: Partial<etcd.InternalRaftRequest>): void {
    const bytes = etcd.internalRaftRequestWire.encode({ ...noRequest, ...request });
    this.#offerOnce([], () => this.#raft.propose(bytes));
  }

  /** Answers whoever waits for an entry of this group that is applied by now. */
  settle(id: number, answer: Answer): void {
    this.#proposals.settle(id, answer);
  }

  /** An entry of that term is applied. */
  passed(term: number): void {
    this.#proposals.passed(term);
  }

  /** Nothing of what still waits will be applied out of this log. */
  refuseAll(code: ClusterErrorCode): void {
    this.#proposals.refuseAll(code);
  }

  applyConfChange(change: ConfChange): ConfState {
    return this.#raft.applyConfChange(change);
  }

  /** Resolves when all that was committed anywhere before the call is applied here. */
  read(): Promise<void> {
    return this.#reads.read();
  }

  /** A message of another member. */
  receive(message: Message): void {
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

  /** Resolves when the status is so; it is looked at with every tick. */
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

  /** Begins an election at once: for a cluster of one, which waits for nobody. */
  campaign(): void {
    this.#tell(() => this.#raft.campaign());
  }

  /** Ends after what is being written. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#proposals.close();
    this.#reads.close();
    await this.#working;
  }

  /** Proposes with the next `ready`, or as soon as a leader takes it. */
  #offer(proposal: Proposal): void {
    this.#tell(() => this.#gathered.push(proposal));
  }

  #offerGathered(): void {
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

  /** What nobody waits for any more is dropped: written much later, it would undo newer writes. */
  #offerAgain(): void {
    const waiting = this.#unsent.splice(0).filter(({ id }) => this.#proposals.isWaiting(id));
    this.#gathered = [...waiting, ...this.#gathered];
  }

  /** False where nobody takes it now. */
  #offerOnce(ids: readonly number[], propose: () => void): boolean {
    let isTaken = true;
    this.#tell(() => {
      try {
        propose();
        const { term } = this.status.hardState;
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
      // A peer may say what does not fit, after it was removed for example.
      if (!(error instanceof RaftError)) throw error;
      this.#parts.log.write("debug", "a message was not taken", { err: error });
    }
    this.#working ??= this.#work();
  }

  async #work(): Promise<void> {
    try {
      // What comes in the same turn of the event loop shares one write.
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
    const { send, install, apply } = this.#parts;
    const leads = this.status.role === "leader";
    const isEarly = ({ type }: Message): boolean => leads && early.has(type);
    send(ready.messages.filter(isEarly));
    if (ready.snapshot !== undefined) await install(ready.snapshot);
    const synced = this.#keep(ready);
    // These were synced before: they need not wait for the newer ones.
    const waited = apply(ready.committedEntries);
    await synced;
    send(ready.messages.filter((message) => !isEarly(message)));
    if (waited !== undefined && (await waited)) return this.#beginAnew();
    for (const state of ready.readStates) this.#reads.answered(state);
    this.#raft.advance(ready);
    this.#reads.applied(this.#parts.appliedIndex());
    this.#parts.applied();
    if (ready.softState !== undefined) this.#offerAgain();
  }

  /** Writes what the log has to hold. The promise of its sync, where something hangs on that. */
  #keep({ hardState, snapshot: start, entries, mustSync }: Ready): Promise<void> | undefined {
    const { raftLog, number } = this.#parts;
    if (hardState !== undefined || start !== undefined || entries.length > 0) {
      raftLog.append(number, { hardState, start, entries });
    }
    return mustSync || start !== undefined ? raftLog.sync() : undefined;
  }

  /** As after a restart: the log may end before the state that is here now, or go on after it. */
  #beginAnew(): void {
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
    });
  }

  #ask(context: Uint8Array): void {
    this.#tell(() => this.#raft.readIndex(context));
  }
}
