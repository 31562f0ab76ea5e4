/**
 * One Raft group's state table. A received state is written beside the current one and replaces it
 * in a single batch, so a crash leaves one of the two intact.
 */
import { concatBytes, defined } from "@pyralog/chain/base";
import type { KeyRange, Table, TableWrite } from "#ports";

type TableEntry = readonly [key: Uint8Array, value: Uint8Array];

type Range = Readonly<Record<"from" | "to", Uint8Array>>;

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
  #prefix: Uint8Array;
  /** Sees each error of a read, before it is thrown. */
  readFailed: ((error: unknown) => void) | undefined;

  static async open(table: Table): Promise<GroupTable> {
    const present = await table.get(presentKey);
    const opened = new GroupTable(table, present ?? prefixOf(1));
    await opened.removeOthers();
    return opened;
  }

  private constructor(table: Table, prefix: Uint8Array) {
    this.#table = table;
    this.#prefix = prefix;
  }

  /** Keeps reading the currently active generation, even after it is replaced. */
  reader(): Required<Pick<Table, "getSync" | "borrowSync" | "scanSync">> {
    const [table, prefix] = [this.#table, this.#prefix];
    const getSync = this.#observed((key: Uint8Array) => table.getSync(concatBytes([prefix, key])));
    const scanSync = this.#observed(({ from, to, ...rest }: KeyRange): readonly TableEntry[] => {
      const range = rangeOf(prefix, { from, to: defined(to, "the range has an end") });
      const entries = defined(table.scanSync?.({ ...rest, ...range }), "the engine scans at once");
      return entries.map(([key, value]) => [key.subarray(generationBytes), value]);
    });
    if (table.borrowSync === undefined) return { getSync, scanSync, borrowSync: getSync };
    const borrow = (key: Uint8Array): Uint8Array | undefined =>
      table.borrowSync?.(concatBytes([prefix, key]));
    return { getSync, scanSync, borrowSync: this.#observed(borrow) };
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
    return this.#table.write(prefixed(this.#prefix, batch));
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
      await this.#table.write(batch);
      batch = [];
    }
    if (batch.length > 0) await this.#table.write(batch);
  }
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
