/**
 * Applies what is committed to the one state of this member, and answers whoever waits for it. The
 * first group's log gives the order: it names the entries of the other groups that come next.
 */
import { refused } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClusterError, decodeLogEntry } from "#cluster";
import {
  confChangeType,
  decodeConfChange,
  entryType,
  none,
  type ConfChange,
  type Entry,
} from "#raft";
import type { Group } from "./group.ts";
import type { PartitionGroups } from "./partition-groups.ts";
import type { Answer } from "./proposals.ts";
import type { SavedState } from "./saved-state.ts";

const noRequest = etcd.internalRaftRequestWire.empty();

/** Entries of the first group that wait for one of another. */
interface Waiting {
  entries: readonly Entry[];
  readonly resolve: (isReplaced: boolean) => void;
}

export class Applier {
  readonly #state: SavedState;
  readonly #first: Group;
  readonly #others: PartitionGroups;
  #waiting: Waiting | undefined;

  constructor(parts: {
    readonly state: SavedState;
    readonly first: Group;
    readonly others: PartitionGroups;
  }) {
    this.#state = parts.state;
    this.#first = parts.first;
    this.#others = parts.others;
  }

  get isWaiting(): boolean {
    return this.#waiting !== undefined;
  }

  /**
   * Entries of the first group. Where one of another is missing here, the promise of whether
   * another state has taken the place of ours before it came.
   */
  apply(entries: readonly Entry[]): Promise<boolean> | undefined {
    const left = this.#applyAll(entries);
    if (left.length === 0) return undefined;
    return new Promise((resolve) => {
      this.#waiting = { entries: left, resolve };
    });
  }

  /** The log of another group has grown. */
  goOn(): void {
    const waiting = this.#waiting;
    if (waiting === undefined) return;
    waiting.entries = this.#applyAll(waiting.entries);
    if (waiting.entries.length === 0) this.close();
  }

  /** Where entries are missing, a later state helps as well. */
  async replace(install: () => Promise<void>): Promise<void> {
    const waiting = this.#waiting;
    if (waiting === undefined) return;
    this.#waiting = undefined;
    await install();
    waiting.resolve(true);
  }

  /** Nothing waits any more. */
  close(): void {
    const waiting = this.#waiting;
    this.#waiting = undefined;
    waiting?.resolve(false);
  }

  /** Answers with those that have to wait. */
  #applyAll(entries: readonly Entry[]): readonly Entry[] {
    let done = 0;
    for (const entry of entries) {
      // A state that came from another member may be ahead of the log it came with.
      if (entry.index > this.#state.place.index && !this.#applyEntry(entry)) {
        return entries.slice(done);
      }
      done++;
    }
    return [];
  }

  /** False where it has to wait. */
  #applyEntry(entry: Entry): boolean {
    if (entry.type === entryType.confChange) this.#applyChange(entry);
    else if (!this.#applyRequest(entry)) return false;
    if (entry.term > this.#state.place.term) {
      this.#state.machine.across.leaderChanged();
      this.#first.passed(entry.term);
    }
    this.#state.place = { index: entry.index, term: entry.term };
    this.#state.replayBytes += entry.data.length;
    return true;
  }

  #applyRequest({ index, data }: Entry): boolean {
    const request = data.length === 0 ? noRequest : decodeLogEntry(data);
    const { clusterMemberAttrSet: described, partitions } = request;
    if (partitions?.order !== undefined && !this.#applyOrder(partitions.order)) return false;
    if (described?.attributes !== undefined) {
      const member = this.#state.members.get(Number(described.memberId));
      if (member !== undefined) this.#state.members.set({ ...member, ...described.attributes });
    }
    const error = partitions?.split === undefined ? undefined : this.#split(partitions.split.key);
    const answer = this.#state.machine.apply({ index, request });
    if (request.id > 0n) {
      this.#first.settle(Number(request.id), error === undefined ? answer : refused(error));
    }
    return true;
  }

  /** What the entry names is committed, so that an entry of the same term here is the same. */
  #applyOrder({ group, index, term }: etcd.PartitionOrder): boolean {
    const { partitions, machine } = this.#state;
    const known = partitions.group(group);
    // Others have taken its place, or it was told twice.
    if (known === undefined || index <= known.place.index) return true;
    const entries = this.#others.entriesFrom(known, { index, term });
    if (entries === undefined) return false;
    const answering = this.#others.get(group);
    let passed = known.place.term;
    for (const entry of entries) {
      if (entry.data.length > 0) {
        const request = decodeLogEntry(entry.data);
        answering?.settle(Number(request.id), machine.applyBefore(request));
      }
      this.#state.replayBytes += entry.data.length;
      if (entry.term > passed) answering?.passed(entry.term);
      passed = entry.term;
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
    if (error === undefined) this.#changeMembers(change);
    const outcome = this.#state.machine.apply({ index, request: noRequest });
    const answer: Answer = error === undefined ? outcome : refused(error);
    this.#first.settle(change.id, answer);
  }

  /** Every member decides alike, whoever proposed the change. */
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

  #changeMembers({ type, nodeId, context }: ConfChange): void {
    const { members, partitions, confState } = this.#state;
    if (type === confChangeType.removeNode) members.remove(nodeId);
    else members.set(etcd.memberWire.decode(context));
    if (type === confChangeType.updateNode || partitions.isWhole) return;
    partitions.renew(confState);
    this.#others.follow();
  }
}
