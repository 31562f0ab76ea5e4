/**
 * Frees what compactions made obsolete: from the table in the background, and from the
 * disk when an operator defragments. Each member does so on its own, without the log.
 */
import { ClusterError } from "#cluster/mvcc";
import type { Clock, Timers } from "#ports";
import type { GroupTable } from "#cluster/stores";
import type { Checkpoints } from "../checkpoints.ts";
import { clusterLimits } from "../limits.ts";
import type { SavedState } from "../saved-state.ts";
import { pacingLimits, type Pacing } from "./pacing.ts";

interface Parts {
  readonly state: SavedState;
  readonly table: GroupTable;
  readonly checkpoints: Checkpoints;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly pacing: Pacing;
  readonly freeBytes?: () => Promise<number>;
  readonly failed: (error: unknown) => void;
}

/** Extra disk space for the write buffer, which the engine flushes before it compacts. */
const spareBytes = 64 * 1024 * 1024;

const cleanedPerStep = 100;
/** A read may hold cleaning up for as long as its client takes. */
const pinnedPollMs = 10;

export class Reclaimer {
  readonly #parts: Parts;
  #cleaning: Promise<void> | undefined;
  #defragmented: Promise<unknown> = Promise.resolve();
  #isUrgent = false;
  #isClosed = false;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  tick(): void {
    if (this.#isDue) void this.cleaned();
  }

  /** Resolves when the obsolete versions are removed and the table is saved without them. */
  cleaned(): Promise<void> {
    this.#cleaning ??= this.#clean()
      .catch(this.#parts.failed)
      .finally(() => {
        this.#cleaning = undefined;
        this.#isUrgent = false;
      });
    return this.#cleaning;
  }

  /** As `cleaned`, without rests, for when writes are waiting for it. */
  cleanedUrgently(): Promise<void> {
    this.#isUrgent = true;
    return this.cleaned();
  }

  /** Rewrites the table's files. Calls run one after another; reads and writes go on meanwhile. */
  defragment(): Promise<void> {
    const done = this.#defragmented.then(() => this.#defragment());
    this.#defragmented = done.catch(() => undefined);
    return done;
  }

  /** Closing the table ends a defragmentation in progress. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#cleaning;
  }

  get #isDue(): boolean {
    const { isClean, sizeBytes, sizeInUseBytes } = this.#parts.state.machine;
    return !this.#isClosed && (!isClean || sizeBytes > sizeInUseBytes);
  }

  async #defragment(): Promise<void> {
    const { state, table, checkpoints, freeBytes } = this.#parts;
    await this.cleaned();
    // The engine takes no more writes once it has met a full disk.
    const free = (await freeBytes?.()) ?? Number.POSITIVE_INFINITY;
    if (free < state.machine.sizeBytes + spareBytes) throw new ClusterError("DEFRAGMENT_NO_ROOM");
    if (this.#isClosed) throw new ClusterError("STOPPED");
    await checkpoints.flush();
    await table.defragment().catch((error: unknown) => {
      throw this.#isClosed ? new ClusterError("STOPPED") : error;
    });
  }

  async #clean(): Promise<void> {
    const { state, checkpoints, clock, timers, pacing, failed } = this.#parts;
    for (let workedMs = 0; this.#isDue;) {
      // Yield first, so that responses to this turn's entries can pin the versions they read.
      await pacing.rest(this.#isUrgent ? 0 : workedMs);
      const startMs = clock.monotonicMs();
      const hasMore = this.#cleanUntil(startMs + pacingLimits.cleaningMsMax);
      if (hasMore) checkpoints.consider(failed);
      else await checkpoints.flush();
      if (checkpoints.isBehind || pacing.hasClients) await checkpoints.idle();
      // The checkpoint counts as work, since it occupies the disk that the log's sync needs.
      workedMs = clock.monotonicMs() - startMs;
      if (!state.machine.isCleaningPinned) continue;
      await new Promise<void>((resolve) => timers.after(pinnedPollMs, resolve));
    }
  }

  /** Returns false when done. */
  #cleanUntil(endMs: number): boolean {
    const { state, clock } = this.#parts;
    for (let left = clusterLimits.cleanedPerTurn; left > 0; left -= cleanedPerStep) {
      if (!state.change(() => state.machine.clean(cleanedPerStep))) return false;
      if (clock.monotonicMs() >= endMs) break;
    }
    return true;
  }
}
