/**
 * One Raft group's state table. A received state is written beside the current one and replaces it
 * in a single batch, so a crash leaves one of the two intact.
 */
import { concatBytes, defined } from "@pyralog/chain/base";
import type { Clock, KeyRange, Table, TableWrite } from "#ports";
import { Prefetched } from "./prefetched.ts";

type TableEntry = readonly [key: Uint8Array, value: Uint8Array];

type Range = Readonly<Record<"from" | "to", Uint8Array>>;

export interface TableReader extends Required<Pick<Table, "getSync" | "borrowSync" | "scanSync">> {
  readonly prefetcher: Readonly<Pick<Prefetched, "isDue" | "slowReads" | "has" | "fetch">>;
}

/** A state that is being written and is not active yet. */
export interface Staged {
  write(batch: readonly TableWrite[]): Promise<void>;
  /** Makes it the active state; `removeOthers` frees the old one's space. */
  commit(): Promise<void>;
}

/** Stores the active generation. Every other key starts with its generation. */
const presentKey = Uint8Array.of(0);
const generationBytes = 4;
const deletionsPerBatch = 1_000;

export class GroupTable {
  readonly #table: Table;
  readonly #prefetched: Prefetched;
  #prefix: Uint8Array;
  /** Sees each error of a read, before it is thrown. */
  readFailed: ((error: unknown) => void) | undefined;

  /** With a clock, its readers ask for prefetching while the disk is slow. */
  static async open(table: Table, clock?: Clock): Promise<GroupTable> {
    const present = await table.get(presentKey);
    const opened = new GroupTable(table, { prefix: present ?? prefixOf(1), clock });
    await opened.removeOthers();
    return opened;
  }

  private constructor(table: Table, given: { prefix: Uint8Array; clock: Clock | undefined }) {
    this.#table = table;
    this.#prefetched = new Prefetched(table, given.clock);
    this.#prefix = given.prefix;
  }

  /** Keeps reading the currently active generation, even after it is replaced. */
  reader(): TableReader {
    const [table, prefix, prefetched] = [this.#table, this.#prefix, this.#prefetched];
    const getSync = this.#observed((key: Uint8Array) => {
      const whole = concatBytes([prefix, key]);
      return prefetched.borrow(whole)?.slice() ?? prefetched.timed(() => table.getSync(whole));
    });
    const borrow = this.#observed((key: Uint8Array) => {
      const whole = concatBytes([prefix, key]);
      return prefetched.borrow(whole) ?? prefetched.timed(() => table.borrowSync?.(whole));
    });
    const scanSync = this.#observed(({ from, to, ...rest }: KeyRange): readonly TableEntry[] => {
      const range = rangeOf(prefix, { from, to: defined(to, "the range has an end") });
      const entries = defined(table.scanSync?.({ ...rest, ...range }), "the engine scans at once");
      return entries.map(([key, value]) => [key.subarray(generationBytes), value]);
    });
    const borrowSync = table.borrowSync === undefined ? getSync : borrow;
    return { getSync, scanSync, borrowSync, prefetcher: prefetcherOf(prefetched, prefix) };
  }

  #observed<Asked, Found>(read: (asked: Asked) => Found): (asked: Asked) => Found {
    return (asked) => {
      try {
        return read(asked);
      } catch (error) {
        this.readFailed?.(error);
        throw error;
      }
    };
  }

  /** @yields the entries of the range, or all, in byte order, as of the first iteration */
  async *entries(range?: Range): AsyncGenerator<TableEntry> {
    try {
      for await (const [key, value] of this.#table.scan(rangeOf(this.#prefix, range))) {
        yield [key.subarray(generationBytes), value];
      }
    } catch (error) {
      this.readFailed?.(error);
      throw error;
    }
  }

  /** Atomic and synced. */
  write(batch: readonly TableWrite[]): Promise<void> {
    return this.#write(prefixed(this.#prefix, batch));
  }

  async #write(batch: readonly TableWrite[]): Promise<void> {
    try {
      await this.#table.write(batch);
    } finally {
      this.#prefetched.forget(batch);
    }
  }

  /** Deletes a range, in several batches. */
  clear(range: Range): Promise<void> {
    return this.#remove(rangeOf(this.#prefix, range));
  }

  get isCongested(): boolean {
    return this.#table.isCongested === true;
  }

  async defragment(): Promise<void> {
    await this.#table.defragment?.();
  }

  /** Starts a new state beside the active one, discarding any earlier staged state. */
  async stage(): Promise<Staged> {
    await this.removeOthers();
    const next = prefixOf(generationOf(this.#prefix) + 1);
    return {
      write: (batch) => this.#table.write(prefixed(next, batch)),
      commit: async () => {
        await this.#table.write([{ key: presentKey, value: next }]);
        this.#prefix = next;
      },
    };
  }

  async removeOthers(): Promise<void> {
    const present = generationOf(this.#prefix);
    await this.#remove({ from: prefixOf(1), to: this.#prefix });
    await this.#remove({ from: prefixOf(present + 1) });
  }

  async #remove(range: KeyRange): Promise<void> {
    let batch: TableWrite[] = [];
    for await (const [key] of this.#table.scan(range)) {
      batch.push({ key });
      if (batch.length < deletionsPerBatch) continue;
      await this.#write(batch);
      batch = [];
    }
    if (batch.length > 0) await this.#write(batch);
  }
}

function prefetcherOf(prefetched: Prefetched, prefix: Uint8Array): TableReader["prefetcher"] {
  return {
    get isDue() {
      return prefetched.isDue;
    },
    get slowReads() {
      return prefetched.slowReads;
    },
    has: (key) => prefetched.has(concatBytes([prefix, key])),
    fetch: (keys) => prefetched.fetch(keys.map((key) => concatBytes([prefix, key]))),
  };
}

function prefixed(prefix: Uint8Array, batch: readonly TableWrite[]): readonly TableWrite[] {
  return batch.map((write) => ({ ...write, key: concatBytes([prefix, write.key]) }));
}

function rangeOf(prefix: Uint8Array, range?: Range): Range {
  if (range === undefined) return { from: prefix, to: prefixOf(generationOf(prefix) + 1) };
  return { from: concatBytes([prefix, range.from]), to: concatBytes([prefix, range.to]) };
}

function prefixOf(generation: number): Uint8Array {
  const prefix = new Uint8Array(generationBytes);
  new DataView(prefix.buffer).setUint32(0, generation);
  return prefix;
}

function generationOf(prefix: Uint8Array): number {
  return new DataView(prefix.buffer, prefix.byteOffset).getUint32(0);
}
