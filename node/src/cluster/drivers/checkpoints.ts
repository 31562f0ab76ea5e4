/** Saves the state periodically, and truncates log entries that no follower is likely to need. */
import type { MemoryStorage } from "#cluster/raft";
import type { RaftLog } from "#cluster/stores";
import { emptyBytes } from "@pyralog/chain/base";
import type { PartitionGroup } from "#cluster/partitions";
import type { Group } from "./group.ts";
import { clusterLimits } from "./limits.ts";
import type { SavedState, SaveOptions } from "./saved-state.ts";

export type CheckpointLimits = Record<
  "checkpointBytes" | "checkpointEntries" | "entriesKept" | "entriesKeptBytes",
  number
>;

export class Checkpoints {
  readonly #state: SavedState;
  readonly #raftLog: RaftLog;
  readonly #groupOf: (number: number) => Group | undefined;
  readonly #limits: CheckpointLimits;
  readonly #ended: () => void;
  #savedIndex: number;
  #holds = 0;
  #running: Promise<void> | undefined;

  constructor(parts: {
    readonly state: SavedState;
    readonly raftLog: RaftLog;
    /** Returns undefined for a group that does not run here. */
    readonly groupOf: (number: number) => Group | undefined;
    readonly limits?: Partial<CheckpointLimits> | undefined;
    readonly ended: () => void;
  }) {
    this.#ended = parts.ended;
    this.#limits = { ...clusterLimits, ...parts.limits };
    this.#state = parts.state;
    this.#raftLog = parts.raftLog;
    this.#groupOf = parts.groupOf;
    this.#savedIndex = parts.state.place.index;
  }

  /** To be called after entries were applied. */
  consider(failed: (error: unknown) => void): void {
    const { place, replayBytes } = this.#state;
    const { checkpointEntries } = this.#limits;
    const isDue =
      place.index - this.#savedIndex >= checkpointEntries ||
      replayBytes >= clusterLimits.checkpointLogBytes ||
      this.isBehind;
    if (isDue && this.#running === undefined) this.#make({ isWhole: false }).catch(failed);
  }

  /** Whether enough is unsaved for a checkpoint. */
  get isBehind(): boolean {
    const { unsavedBytes, storage } = this.#state.machine;
    return unsavedBytes >= this.#limits.checkpointBytes || storage.isCrowded;
  }

  /** Whether more writes would soon make entries wait for the checkpoint in progress. */
  get isSavingBehind(): boolean {
    return this.#running !== undefined && this.#state.machine.storage.isNearlyBacklogged;
  }

  /** Keeps a longer log until the returned function is called. */
  holdLog(): () => void {
    this.#holds++;
    return () => void this.#holds--;
  }

  idle(): Promise<void> {
    return this.#running ?? Promise.resolve();
  }

  /** Saves all applied entries, so that none needs replaying. */
  async flush(): Promise<void> {
    await this.idle();
    await (this.#running ?? this.#make({ isWhole: true }));
  }

  #make(options: SaveOptions): Promise<void> {
    this.#running = this.#save(options).finally(() => {
      this.#running = undefined;
      this.#ended();
    });
    return this.#running;
  }

  async #save(options: SaveOptions): Promise<void> {
    const { place, confState, partitions } = await this.#state.saveAll(options);
    this.#savedIndex = place.index;
    await this.#shorten({ number: 0, place, confState });
    for (const group of partitions.groups()) await this.#shorten(group);
    this.#raftLog.forget((group) => partitions.isOver(group) && this.#groupOf(group) === undefined);
  }

  async #shorten({ number, place, confState }: PartitionGroup): Promise<void> {
    const group = this.#groupOf(number);
    if (group === undefined) return;
    const { storage, status } = group;
    // An installed snapshot may be ahead of this log.
    const index = Math.min(place.index, status.applied);
    if (index > storage.snapshot().metadata.index) {
      storage.createSnapshot(index, { data: emptyBytes, confState });
    }
    await this.#raftLog.compact(number, this.#firstKept(storage, index));
  }

  /** The first entry to keep, so that a lagging follower can catch up from the log. */
  #firstKept(storage: MemoryStorage, saved: number): number {
    const first = storage.firstIndex();
    const isHeld = this.#holds > 0;
    const entriesKept = isHeld ? clusterLimits.entriesHeld : this.#limits.entriesKept;
    const entriesKeptBytes = isHeld
      ? clusterLimits.entriesHeldBytes
      : this.#limits.entriesKeptBytes;
    if (saved < first) return first;
    const entries = storage.entries(first, saved + 1, Number.MAX_SAFE_INTEGER);
    let bytes = 0;
    const last = entries.findLastIndex(({ data, index }) => {
      bytes += data.length;
      return bytes > entriesKeptBytes || index <= saved - entriesKept;
    });
    return first + last + 1;
  }
}
