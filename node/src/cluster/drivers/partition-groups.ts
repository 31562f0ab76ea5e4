/**
 * The partitions' Raft groups on this member. The cluster-wide order starts and ends them, and
 * their committed entries are applied only once that order includes them.
 */
import { emptyBytes } from "@pyralog/chain/base";
import type { PartitionGroup } from "#cluster/partitions";
import type { Clock } from "#ports";
import { none, type Entry, type EntryId, type Message } from "#cluster/raft";
import { Group, type GroupParts } from "./group.ts";
import { replaceLeader } from "./membership/succession.ts";
import type { SavedState } from "./saved-state.ts";

interface Parts extends Pick<
  GroupParts,
  "memberId" | "raftLog" | "timers" | "entropy" | "log" | "applied" | "syncs" | "stamp" | "failed"
> {
  readonly appended: GroupParts["appended"];
  readonly state: SavedState;
  readonly clock: Clock;
  readonly first: Group;
  readonly send: (group: number, messages: readonly Message[]) => void;
  readonly grown: () => void;
}

interface Running {
  readonly group: Group;
  /** Ticks until this member campaigns, so that the others have the group by then. */
  ticksToCampaign: number;
  /** When a place in the cluster-wide order was last requested. */
  toldMs: number;
  /** A retired group runs until this time, for members that lack its last entries. */
  endMs: number;
}

const campaignTicks = 3;
const tellAgainMs = 500;
const keptMs = 30_000;

export class PartitionGroups {
  readonly #parts: Parts;
  readonly #running = new Map<number, Running>();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  get(group: number): Group | undefined {
    return this.#running.get(group)?.group;
  }

  /** Starts and retires groups to match the current state. */
  follow(): void {
    const { state, clock } = this.#parts;
    for (const group of state.partitions.groups()) {
      if (!this.#running.has(group.number)) this.#begin(group);
    }
    for (const [number, running] of this.#running) {
      const isOver = state.partitions.group(number) === undefined;
      if (!isOver || running.endMs < Number.POSITIVE_INFINITY) continue;
      running.endMs = clock.monotonicMs() + keptMs;
      // Entries that are not ordered yet never will be, so they can be retried in the next group.
      running.group.refuseAll("PARTITION_MOVED");
    }
  }

  /** Call after installing a snapshot. Pending requests time out, with an unknown outcome. */
  restart(): void {
    for (const { group } of this.#running.values()) group.refuseAll("TIMEOUT");
    this.follow();
  }

  /** Returns the entries after the group's position up to `to`, or undefined if any is missing. */
  entriesFrom({ number, place }: PartitionGroup, to: EntryId): readonly Entry[] | undefined {
    const storage = this.get(number)?.storage;
    if (storage === undefined || storage.lastIndex() < to.index) return undefined;
    if (storage.firstIndex() > place.index + 1 || storage.term(to.index) !== to.term) {
      return undefined;
    }
    return storage.entries(place.index + 1, to.index + 1, Number.MAX_SAFE_INTEGER);
  }

  tick(): void {
    const now = this.#parts.clock.monotonicMs();
    for (const [number, running] of this.#running) {
      const { group, endMs } = running;
      if (endMs <= now) {
        this.#running.delete(number);
        void group.close();
        continue;
      }
      group.tick();
      if (--running.ticksToCampaign === 0 && group.status.lead === none) group.campaign();
      if (now - running.toldMs >= tellAgainMs) this.#tellAgain(number, running);
    }
  }

  /** Call when a member's connection has closed: each group that it led needs another leader. */
  disconnected(gone: number): void {
    const { first, timers } = this.#parts;
    replaceLeader(first, { gone, timers });
    for (const { group } of this.#running.values()) replaceLeader(group, { gone, timers });
  }

  async close(): Promise<void> {
    await Promise.all([...this.#running.values()].map(({ group }) => group.close()));
  }

  #begin({ number, place, confState }: PartitionGroup): void {
    const { raftLog, send, grown } = this.#parts;
    const saved = { data: emptyBytes, metadata: { ...place, confState } };
    const group = new Group({
      ...this.#parts,
      number,
      open: () => raftLog.openGroup(number, saved),
      send: (messages) => send(number, messages),
      // A partition's snapshot only marks its log's start; the state is sent separately.
      install: () => Promise.resolve(),
      apply: (entries) => {
        const last = entries.at(-1);
        if (last !== undefined) this.#tell(number, last);
        grown();
        return undefined;
      },
      appliedIndex: () => 0,
    });
    this.#running.set(number, {
      group,
      ticksToCampaign: this.#isFirstToCampaign(number) ? campaignTicks : 0,
      toldMs: 0,
      endMs: Number.POSITIVE_INFINITY,
    });
  }

  /** The partition's previous leader campaigns first, as does a sole member. */
  #isFirstToCampaign(number: number): boolean {
    const { state, first } = this.#parts;
    const before = state.partitions.list().find(({ next }) => next === number)?.group;
    const leading = before === undefined ? undefined : (this.get(before) ?? first);
    return leading?.status.role === "leader" || state.confState.voters.length === 1;
  }

  /** On the leader, requests a place in the cluster-wide order for the committed entries. */
  #tell(number: number, { index, term }: EntryId): void {
    const running = this.#running.get(number);
    if (running?.group.status.role !== "leader") return;
    running.toldMs = this.#parts.clock.monotonicMs();
    const order = { group: number, index, term };
    this.#parts.first.tell({ partitions: { order, split: undefined } });
  }

  /** Repeats the request, which may have been lost, e.g. in an election of the first group. */
  #tellAgain(number: number, { group }: Running): void {
    const { role, hardState } = group.status;
    const known = this.#parts.state.partitions.group(number);
    const index = hardState.commit;
    if (role !== "leader" || known === undefined || known.place.index >= index) return;
    this.#tell(number, { index, term: group.storage.term(index) });
  }
}
