/**
 * Loads a machine from its table: the small state, and the blocks that the saved index lacks. For a
 * table of an older release or of a restore that is all of them, so the index is saved on the way.
 */
import type { KeyValueMachine } from "#cluster/machine";
import { loadedRanges, type TableRange, type VersionStorage } from "#cluster/mvcc";
import type { GroupTable } from "#cluster/stores";
import type { Clock, Log, Timers } from "#ports";
import { clusterLimits } from "./limits.ts";
import { writeChanges } from "./write-changes.ts";

export interface LoadParts {
  readonly table: GroupTable;
  readonly timers: Timers;
  readonly clock: Clock;
  readonly log: Log;
}

const progressMs = 5_000;
/** Versions are sorted first once more than one in this many has read a page. */
const versionsPerMissMin = 64;

/** Ignores table entries that are not the machine's. */
export async function loadMachine(machine: KeyValueMachine, parts: LoadParts): Promise<void> {
  const { table } = parts;
  for (const range of loadedRanges) {
    for await (const entry of table.entries(range)) machine.load(entry);
  }
  for (const range of machine.storage.leftovers) await table.clear(range);
  await new BlockLoader(machine, parts).load();
  machine.loaded();
}

class BlockLoader {
  readonly #machine: KeyValueMachine;
  readonly #parts: LoadParts;
  readonly #startMs: number;
  #pausedMs: number;
  #reportedMs: number;
  #isLong = false;

  constructor(machine: KeyValueMachine, parts: LoadParts) {
    this.#machine = machine;
    this.#parts = parts;
    this.#startMs = parts.clock.monotonicMs();
    this.#pausedMs = this.#startMs;
    this.#reportedMs = this.#startMs;
  }

  async load(): Promise<void> {
    const { storage } = this.#machine;
    for (const { store, range } of storage.blockRanges) await this.#loadStore(store, range);
    if (!this.#isLong) return;
    await writeChanges(storage.takeIndex(), this.#parts);
    this.#parts.log.write("info", "built the key index", this.#progress());
  }

  async #loadStore(store: VersionStorage, range: TableRange): Promise<void> {
    const { storage } = this.#machine;
    let isSorting = false;
    for await (const entry of this.#parts.table.entries(range)) {
      if (isSorting) store.sortLoads();
      this.#machine.load(entry);
      if (store.isLoadBehind) {
        this.#isLong = true;
        await this.#settle(store);
        await writeChanges(storage.takeIndex(), this.#parts);
        isSorting ||= storage.cache.reads * versionsPerMissMin > storage.indexedVersions;
      }
      await this.#pauseIfDue(store);
    }
    await this.#settle(store);
  }

  async #settle(store: VersionStorage): Promise<void> {
    const { storage } = this.#machine;
    for (const work = store.settle(); work.next().done !== true;) {
      if (storage.isBacklogged) {
        await writeChanges(storage.takeAhead({ hasBlocks: false }), this.#parts);
      }
      await this.#pauseIfDue(store);
    }
  }

  /** Releases the event loop and reports progress, each if it is due. */
  async #pauseIfDue(store: VersionStorage): Promise<void> {
    const { clock, timers, log } = this.#parts;
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#pausedMs < clusterLimits.applySliceMs) return;
    this.#pausedMs = nowMs;
    await timers.pause();
    if (nowMs - this.#reportedMs < progressMs) return;
    this.#reportedMs = nowMs;
    this.#isLong = true;
    const place = { revision: store.loadedRevision, revisionLast: store.savedRevision };
    log.write("info", "building the key index", { ...this.#progress(), ...place });
  }

  #progress(): Record<string, number> {
    const seconds = Math.round((this.#parts.clock.monotonicMs() - this.#startMs) / 1000);
    return { versions: this.#machine.storage.indexedVersions, seconds };
  }
}
