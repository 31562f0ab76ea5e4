/**
 * A group's applied state: the machine, the members and the log position. It is saved periodically
 * in one batch; later entries are replayed from the log.
 */
import {
  message,
  raftConfStateWire,
  repeated,
  embedded,
  etcd,
  optional,
  safeUint64,
  strings,
  uint64,
  type MessageValue,
} from "@pyralog/chain/codec";
import { bytesFromText, fromBigEndian } from "@pyralog/chain/base";
import { clusterIdOf, KeyValueMachine, Members } from "#cluster/machine";
import {
  cacheBytesDefault,
  createSavedFilter,
  featureLevel,
  joined,
  primaryRange,
  type UnsavedIndex,
} from "#cluster/mvcc";
import { Partitions, partitionTableWire } from "#cluster/partitions";
import type { Entropy } from "#ports";
import type { ConfState, Entry, EntryId, Snapshot } from "#cluster/raft";
import type { Staged } from "#cluster/stores";
import { clusterLimits } from "./limits.ts";
import { loadMachine, type LoadParts } from "./load-machine.ts";
import { foundedLineage, lineageWire, type Lineage } from "./membership/lineage.ts";
import { writeChanges } from "./write-changes.ts";

const restoreWire = message("pyralog.cluster.v1.Restore", {
  lineage: embedded(1, lineageWire),
  /** The entry after which the new cluster's log begins. */
  index: safeUint64(2),
  /** Peer URLs of the members that the restore dropped, so that they can be notified. */
  formerPeerUrls: strings(3),
});
export type Restore = MessageValue<typeof restoreWire>;

const admissionWire = message("pyralog.cluster.v1.Admission", {
  member: safeUint64(1),
  index: safeUint64(2),
});

export const aboutWire = message("pyralog.cluster.v1.About", {
  index: safeUint64(1),
  term: safeUint64(2),
  confState: embedded(3, raftConfStateWire),
  members: repeated(4, etcd.memberWire),
  clusterId: uint64(5),
  /** Absent while the cluster has one partition. */
  partitions: optional(6, partitionTableWire),
  /** The most recent restore in this cluster's history. */
  restore: optional(7, restoreWire),
  admissions: repeated(8, admissionWire),
  /** Only in a snapshot of all shards: the names of those besides the root. */
  mergedShards: strings(9),
});
export type About = MessageValue<typeof aboutWire>;

export function lineageOf({ restore, clusterId }: Pick<About, "clusterId" | "restore">): Lineage {
  return restore?.lineage ?? foundedLineage(clusterId);
}

/** Never zero, and below 2^63, which some clients cannot hold. */
export function randomClusterId(entropy: Entropy): bigint {
  return (fromBigEndian(entropy.bytes(8)) >> 1n) | 1n;
}

/** Collides with none of the machine's keys. */
export const aboutKey: Uint8Array = bytesFromText("group");
export const firstPlace: EntryId = { index: 1, term: 1 };

export interface SavedPlace {
  readonly place: EntryId;
  readonly confState: ConfState;
  readonly partitions: Partitions;
}

export interface SaveOptions {
  /** Saves the index even if it could wait, so that the next start has nothing to add to it. */
  readonly isWhole: boolean;
}

interface Parts extends LoadParts {
  readonly cacheBytes?: number | undefined;
}

/** Sees the entries of all groups in the order in which they are applied. */
export interface EntryObserver {
  /** An entry of a partition, which the first group's next entry orders. */
  ordered(entry: Entry): void;
  /** An entry of the first group, before `place` moves to it. */
  applied(entry: Entry): void;
}

export class SavedState {
  readonly #parts: Parts;
  machine: KeyValueMachine;
  members = new Members([]);
  partitions = new Partitions();
  confState: ConfState = aboutWire.empty().confState;
  /** Zero in a member that has not heard from its cluster yet. */
  clusterId = 0n;
  restore: Restore | undefined;
  /** The entry that added each member; none for founders, or if an old release applied it. */
  admissions = new Map<number, number>();
  place: EntryId = { index: 0, term: 0 };
  /** Bytes of the entries that were applied since the last save. */
  replayBytes = 0;
  /** Set while a long entry is partly applied. Resolves after its next steps. */
  applying: Promise<void> | undefined;
  observer: EntryObserver | undefined;
  /** The feature level that the table has. */
  #savedLevel = 0;
  /** Settles when the batch in progress is written. */
  #writing: Promise<void> | undefined;
  #saving: Promise<SavedPlace> | undefined;
  #failure: { readonly error: unknown } | undefined;
  #replaced: Promise<void> = Promise.resolve();

  /** `founders` are a new cluster's initial members. A joining member passes none. */
  static async open(
    parts: Parts & {
      readonly entropy: Entropy;
      readonly founders: readonly etcd.Member[];
    },
  ): Promise<SavedState> {
    const state = new SavedState(parts);
    await state.#load(state.machine);
    if (state.place.index > 0 || parts.founders.length === 0) return state;
    // All founders start at the same log position.
    state.place = firstPlace;
    state.members = new Members(parts.founders);
    // Multiple founders must derive the same id without communicating.
    const isAlone = parts.founders.length === 1;
    state.clusterId = isAlone ? randomClusterId(parts.entropy) : clusterIdOf(state.members);
    const voters = state.members.list().map(({ id }) => Number(id));
    state.confState = { ...state.confState, voters };
    await state.save();
    return state;
  }

  private constructor(parts: Parts) {
    this.#parts = parts;
    this.machine = this.#createMachine();
  }

  get lineage(): Lineage {
    return lineageOf(this);
  }

  /** Whether a change has failed halfway. Nothing is saved then: the next start replays the log. */
  get isTorn(): boolean {
    return this.#failure !== undefined;
  }

  /** Runs a step that changes the machine. Any such step may fail to read the table. */
  change<Value>(step: () => Value): Value {
    try {
      return step();
    } catch (error) {
      return this.#tear(error);
    }
  }

  #tear(error: unknown): never {
    this.#failure ??= { error };
    throw error;
  }

  /** Raft's snapshot metadata. The state itself stays in the table. */
  get snapshot(): Snapshot {
    return { data: new Uint8Array(), metadata: { ...this.place, confState: this.confState } };
  }

  #createMachine(): KeyValueMachine {
    const { table, cacheBytes = cacheBytesDefault } = this.#parts;
    return new KeyValueMachine({ committed: table.reader(), cacheBytes });
  }

  async #load(machine: KeyValueMachine): Promise<void> {
    await loadMachine(machine, this.#parts);
    const about = this.#parts.table.reader().getSync(aboutKey);
    if (about !== undefined) this.#loadAbout(about);
    this.#savedLevel = machine.features.level;
  }

  /** Like `save`, but never joins a save that began before the call. */
  async saveAll(options?: SaveOptions): Promise<SavedPlace> {
    await this.#saving;
    return this.save(options);
  }

  /** Saves the applied state, or joins the save in progress. Resolves with the saved position. */
  save(options?: SaveOptions): Promise<SavedPlace> {
    this.#saving ??= this.#replaced
      .then(() => this.#save(options))
      .finally(() => {
        this.#saving = undefined;
      });
    return this.#saving;
  }

  async #save(options?: SaveOptions): Promise<SavedPlace> {
    while (this.applying !== undefined) await this.applying;
    if (this.#failure !== undefined) throw this.#failure.error;
    const { place, confState, clusterId, restore } = this;
    const { table } = this.partitions;
    const members = this.members.list();
    const admissions = [...this.admissions].map(([member, index]) => ({ member, index }));
    const origin = { clusterId, restore, admissions, mergedShards: [] };
    const about = { ...place, confState, members, partitions: table, ...origin };
    this.replayBytes = 0;
    const { level } = this.machine.features;
    const changes = this.change(() => this.machine.takeChanges(options));
    const writes = joined([[{ key: aboutKey, value: aboutWire.encode(about) }], changes.writes]);
    this.#writing = this.#write({ ...changes, writes });
    await this.#writing;
    this.#writing = undefined;
    this.#savedLevel = level;
    return { place, confState, partitions: new Partitions(table) };
  }

  /** Whether entries should wait for `relieve`. */
  get isBacklogged(): boolean {
    return this.machine.storage.isBacklogged || this.#isHistoryBacklogged;
  }

  /** A history's entries cannot be written ahead, so only the checkpoint in progress frees any. */
  get #isHistoryBacklogged(): boolean {
    const bytesMax = 2 * clusterLimits.checkpointBytes;
    return this.#writing !== undefined && this.machine.history.unsavedBytes > bytesMax;
  }

  /** Back pressure: frees some memory, even within an entry. Call while `applying` is set. */
  async relieve(): Promise<void> {
    const hasBlocks = this.#savedLevel >= featureLevel.recovery;
    await this.#write(this.change(() => this.machine.storage.takeAhead({ hasBlocks })));
    await (hasBlocks && !this.#isHistoryBacklogged ? undefined : this.#writing);
  }

  #write(changes: UnsavedIndex): Promise<void> {
    return writeChanges(changes, this.#parts).catch((error: unknown) => this.#tear(error));
  }

  /**
   * The index is left out unless asked for: a load builds it again.
   * @yields the saved entries, as of the first iteration
   */
  async *entries({ hasIndex = false } = {}): AsyncGenerator<readonly [Uint8Array, Uint8Array]> {
    const isSaved = createSavedFilter();
    for await (const entry of this.#parts.table.entries(hasIndex ? undefined : primaryRange)) {
      if (isSaved(entry)) yield entry;
    }
  }

  /**
   * Replaces this state with another member's. Until it is fully loaded, readers see the old state
   * and nothing is saved.
   */
  async replace(staged: Staged): Promise<void> {
    this.#replaced = this.#replace(staged);
    await this.#replaced;
  }

  async #replace(staged: Staged): Promise<void> {
    await this.#saving;
    await staged.commit();
    const machine = this.#createMachine();
    await this.#load(machine);
    machine.succeed(this.machine);
    this.machine = machine;
    await this.#parts.table.removeOthers();
  }

  #loadAbout(value: Uint8Array): void {
    const { index, term, confState, members, partitions, ...origin } = aboutWire.decode(value);
    this.clusterId = origin.clusterId;
    this.restore = origin.restore;
    this.admissions = new Map(origin.admissions.map((one) => [one.member, one.index]));
    this.place = { index, term };
    this.confState = confState;
    this.members = new Members(members);
    this.partitions = new Partitions(partitions);
  }
}
