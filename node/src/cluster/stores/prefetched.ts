/**
 * Entries that another thread has read ahead, for the synchronous reads that follow. That costs
 * more than a read from the operating system's cache, so it is due only while reads are slow.
 */
import { latin1FromBytes } from "@pyralog/chain/base";
import type { Clock, Table, TableWrite } from "#ports";

export const prefetchLimits = Object.freeze({
  slowReadMs: 0.25,
  /**
   * Prefetching is due for `dueMs` once so many of about the last `recentReads` were slow. On busy
   * cores a few are slow because the thread was preempted.
   */
  slowReadsMin: 8,
  recentReads: 32,
  dueMs: 2000,
  batchKeysMax: 16,
  /** Half of Node's threads for files: the log's sync must find a free one. */
  batchesMax: 2,
  keptBytesMax: 8 * 1024 * 1024,
});

interface Slot {
  readonly key: Uint8Array;
  readonly name: string;
  readonly read: PromiseWithResolvers<void>;
}

export class Prefetched {
  /** The synchronous reads so far that were slow. */
  slowReads = 0;
  readonly #table: Table;
  readonly #clock: Pick<Clock, "monotonicMs"> | undefined;
  /** In the order of their arrival. */
  readonly #values = new Map<string, Uint8Array>();
  #keptBytes = 0;
  /** Entries that are queued or being read. One that is written meanwhile leaves this map. */
  readonly #awaited = new Map<string, Slot>();
  readonly #queue: Slot[] = [];
  #batches = 0;
  #recentlySlow = 0;
  #dueUntilMs: number | undefined;

  /** Without a clock, prefetching is never due. */
  constructor(table: Table, clock: Pick<Clock, "monotonicMs"> | undefined) {
    this.#table = table;
    this.#clock = clock;
  }

  get isDue(): boolean {
    if (this.#dueUntilMs === undefined) return false;
    if (this.#nowMs < this.#dueUntilMs) return true;
    this.#dueUntilMs = undefined;
    this.#trim(0);
    return false;
  }

  has(key: Uint8Array): boolean {
    return this.borrow(key) !== undefined;
  }

  /** The result may share its memory with other entries. */
  borrow(key: Uint8Array): Uint8Array | undefined {
    return this.#values.size === 0 ? undefined : this.#values.get(latin1FromBytes(key));
  }

  /** Runs a synchronous read of the table, and notes whether it was slow. */
  timed<Found>(read: () => Found): Found {
    const { slowReadMs, slowReadsMin, recentReads, dueMs } = prefetchLimits;
    const startMs = this.#nowMs;
    const found = read();
    const endMs = this.#nowMs;
    this.#recentlySlow -= this.#recentlySlow / recentReads;
    if (endMs - startMs < slowReadMs) return found;
    this.slowReads++;
    if (++this.#recentlySlow >= slowReadsMin) this.#dueUntilMs = endMs + dueMs;
    return found;
  }

  /** Never rejects. After a failure, the synchronous read meets the same error and reports it. */
  async fetch(keys: readonly Uint8Array[]): Promise<void> {
    const reads = keys.map((key) => this.#slotOf(key).read.promise);
    while (this.#queue.length > 0 && this.#batches < prefetchLimits.batchesMax) void this.#run();
    await Promise.all(reads);
  }

  /** Call when a write has ended, before anything acts on that. */
  forget(batch: readonly TableWrite[]): void {
    if (this.#values.size + this.#awaited.size === 0) return;
    for (const { key } of batch) {
      const name = latin1FromBytes(key);
      this.#awaited.delete(name);
      this.#drop(name);
    }
  }

  get #nowMs(): number {
    return this.#clock?.monotonicMs() ?? 0;
  }

  #slotOf(key: Uint8Array): Slot {
    const name = latin1FromBytes(key);
    const known = this.#awaited.get(name);
    if (known !== undefined) return known;
    const slot = { key, name, read: Promise.withResolvers<void>() };
    this.#awaited.set(name, slot);
    this.#queue.push(slot);
    return slot;
  }

  async #run(): Promise<void> {
    this.#batches++;
    while (this.#queue.length > 0) {
      const slots = this.#queue.splice(0, prefetchLimits.batchKeysMax);
      const values = await this.#read(slots.map(({ key }) => key)).catch(() => []);
      // The newest batch stays whole, however large its values are.
      this.#trim(prefetchLimits.keptBytesMax);
      for (const [at, slot] of slots.entries()) this.#arrived(slot, values[at]);
    }
    this.#batches--;
  }

  async #read(keys: readonly Uint8Array[]): Promise<readonly (Uint8Array | undefined)[]> {
    const table = this.#table;
    return await (table.getMany?.(keys) ?? Promise.all(keys.map((key) => table.get(key))));
  }

  #arrived(slot: Slot, value: Uint8Array | undefined): void {
    slot.read.resolve();
    if (this.#awaited.get(slot.name) !== slot) return;
    this.#awaited.delete(slot.name);
    if (value === undefined) return;
    this.#drop(slot.name);
    this.#values.set(slot.name, value);
    this.#keptBytes += weightOf(value);
  }

  #trim(bytesMax: number): void {
    for (const name of this.#values.keys()) {
      if (this.#keptBytes <= bytesMax) return;
      this.#drop(name);
    }
  }

  #drop(name: string): void {
    const value = this.#values.get(name);
    if (value === undefined) return;
    this.#values.delete(name);
    this.#keptBytes -= weightOf(value);
  }
}

/** With the array, the name and their place in the map. */
function weightOf(value: Uint8Array): number {
  return value.length + 256;
}
