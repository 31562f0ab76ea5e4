/**
 * An ordered table in memory. A batch is atomic and synced: a crash during it keeps all or nothing.
 * Readers see a batch once it is durable.
 */
import { BytePool, defined, latin1FromBytes, passing, type Prng } from "@pyralog/chain/base";
import { PortError, type KeyRange, type Table, type TableWrite } from "@pyralog/node/ports";
import type { SimProcess } from "./sim-process.ts";

type Entry = readonly [key: Uint8Array, value: Uint8Array];

export interface TableFaults {
  /** This many further batches fail, and may or may not be durable. */
  failingWrites: number;
  full: boolean;
  /** Batches are acknowledged without being synced, until the next real sync. */
  lies: boolean;
  writeMsMin: number;
  writeMsMax: number;
}

const writeMsMin = 0.2;
const writeMsMax = 5;

/** The medium: it outlives the processes that use it. */
export class SimTable {
  readonly faults: TableFaults = {
    failingWrites: 0,
    full: false,
    lies: false,
    writeMsMin,
    writeMsMax,
  };
  readonly #name: string;
  readonly #prng: Prng;
  /** Keyed by the key's bytes as Latin-1 text, which sorts the same. */
  readonly #values = new Map<string, Entry>();
  #order: readonly string[] = [];
  /** Keys added or removed since the last sort. */
  readonly #moved = new Set<string>();
  readonly #pending = new Set<readonly TableWrite[]>();
  /** An undo batch for each unsynced batch, in order. */
  #unsynced: (readonly TableWrite[])[] = [];

  constructor(name: string, prng: Prng) {
    this.#name = name;
    this.#prng = prng;
  }

  /** All keys, in byte order, as text. */
  get keys(): readonly string[] {
    if (this.#moved.size > 0) {
      const come = [...this.#moved].filter((text) => this.#values.has(text)).toSorted(inOrder);
      const left = this.#order.filter((text) => !this.#moved.has(text));
      this.#order = merged(left, come);
      this.#moved.clear();
    }
    return this.#order;
  }

  get entries(): readonly Entry[] {
    return this.keys.map((text) => this.entry(text));
  }

  entry(text: string): Entry {
    return defined(this.#values.get(text), "a key of the table");
  }

  find(key: Uint8Array): Uint8Array | undefined {
    return this.#values.get(latin1FromBytes(key))?.[1];
  }

  /** Applies a batch as already durable. The table takes ownership of its bytes. */
  apply(batch: readonly TableWrite[]): void {
    for (const { key, value } of batch) {
      const text = latin1FromBytes(key);
      if (this.#values.has(text) !== (value !== undefined)) this.#moved.add(text);
      if (value === undefined) this.#values.delete(text);
      else this.#values.set(text, [key, value]);
    }
  }

  snapshot(): ReadonlyMap<string, Entry> {
    return new Map(this.#values);
  }

  restore(values: ReadonlyMap<string, Entry>): void {
    this.#values.clear();
    this.#moved.clear();
    this.#unsynced = [];
    for (const [key, entry] of values) this.#values.set(key, entry);
    this.#order = [...values.keys()].toSorted(inOrder);
  }

  /** Whether a power cut could still undo acknowledged writes. */
  get isUncertain(): boolean {
    return this.faults.lies || this.#unsynced.length > 0;
  }

  /** Flips one bit of a value on the medium. */
  rot(key: Uint8Array, bit: number): void {
    this.damage(key, (value) => {
      const index = Math.floor(bit / 8);
      value[index] = defined(value[index], "bits rot within a value") ^ (1 << (bit % 8));
    });
  }

  /** Silently changes a value on the medium. */
  damage(key: Uint8Array, change: (bytes: Uint8Array) => void): void {
    const value = defined(this.find(key), "only a value that is there is damaged").slice();
    change(value);
    this.apply([{ key, value }]);
  }

  setDelays(minMs = writeMsMin, maxMs = writeMsMax): void {
    this.faults.writeMsMin = minMs;
    this.faults.writeMsMax = maxMs;
  }

  repair(): void {
    this.setDelays();
    Object.assign(this.faults, { failingWrites: 0, full: false, lies: false });
  }

  /**
   * Each batch in progress survives whole or not at all. A power cut also loses a suffix of the
   * unsynced batches.
   */
  crash(how: { readonly isPowerCut: boolean }): void {
    for (const batch of this.#pending) if (this.#prng.chance(1, 2)) this.apply(batch);
    this.#pending.clear();
    if (!how.isPowerCut || this.#unsynced.length === 0) return;
    const lost = this.#unsynced.splice(this.#prng.below(this.#unsynced.length + 1));
    for (const before of lost.toReversed()) this.apply(before);
    this.#unsynced = [];
  }

  mount(process: SimProcess): Table {
    return new MountedTable({ table: this, process, prng: this.#prng.fork() });
  }

  get name(): string {
    return this.#name;
  }

  /** For `MountedTable`: the batch is pending until the returned function is called. */
  begin(batch: readonly TableWrite[]): (isKept: boolean) => void {
    this.#pending.add(batch);
    return (isKept) => {
      if (this.#pending.delete(batch) && isKept) this.#sync(batch);
    };
  }

  #sync(batch: readonly TableWrite[]): void {
    if (this.faults.lies) {
      const keys = new Map(batch.map(({ key }) => [latin1FromBytes(key), key]));
      this.#unsynced.push([...keys.values()].map((key) => writeOf(key, this.find(key))));
    } else this.#unsynced = [];
    this.apply(batch);
  }
}

function writeOf(key: Uint8Array, value: Uint8Array | undefined): TableWrite {
  return value === undefined ? { key } : { key, value };
}

class MountedTable implements Table {
  readonly #table: SimTable;
  readonly #process: SimProcess;
  readonly #prng: Prng;
  readonly #copies = new BytePool();
  #failure: PortError | undefined;
  #closed = false;
  #last: Promise<void> = Promise.resolve();

  constructor(parts: {
    readonly table: SimTable;
    readonly process: SimProcess;
    readonly prng: Prng;
  }) {
    this.#table = parts.table;
    this.#process = parts.process;
    this.#prng = parts.prng;
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    this.#refuseClosed();
    const value = this.#table.find(key);
    return value === undefined ? undefined : passing.copy(value);
  }

  async get(key: Uint8Array): Promise<Uint8Array | undefined> {
    await this.#process.answer(0, () => undefined);
    return this.getSync(key);
  }

  async *scan(range: KeyRange): AsyncIterable<Entry> {
    await this.#process.answer(0, () => undefined);
    this.#refuseClosed();
    // Iterates over a snapshot, so later batches do not affect this reader.
    for (const [key, value] of entriesIn(this.#table, range))
      yield [passing.copy(key), passing.copy(value)];
  }

  scanSync(range: KeyRange): readonly Entry[] {
    this.#refuseClosed();
    const entries = entriesIn(this.#table, range);
    return entries.map(([key, value]) => [passing.copy(key), passing.copy(value)]);
  }

  write(batch: readonly TableWrite[]): Promise<void> {
    const copies = this.#copies;
    const copy = batch.map(({ key, value }) =>
      value === undefined
        ? { key: copies.copy(key) }
        : { key: copies.copy(key), value: copies.copy(value) },
    );
    const written = this.#last.then(() => this.#write(copy));
    this.#last = written.catch(() => undefined);
    return written;
  }

  async close(): Promise<void> {
    await this.#last;
    this.#closed = true;
  }

  async #write(batch: readonly TableWrite[]): Promise<void> {
    this.#refuseClosed();
    if (this.#failure !== undefined) throw this.#failure;
    const { faults } = this.#table;
    const finish = this.#table.begin(batch);
    const spanUs = Math.round((faults.writeMsMax - faults.writeMsMin) * 1_000);
    const delayMs = faults.writeMsMin + this.#prng.below(spanUs + 1) / 1_000;
    const point = `batch ${this.#table.name.replace(/^.*\//, "")}`;
    await this.#process.persist({ point, delayMs }, () => {
      if (faults.full) throw this.#failed(finish, "DISK_FULL");
      if (faults.failingWrites > 0) {
        faults.failingWrites--;
        throw this.#failed(finish, "DISK_FAILED");
      }
      finish(true);
      this.#process.note(`table ${this.#table.name} ${batch.length}`);
    });
  }

  #failed(finish: (isKept: boolean) => void, code: "DISK_FULL" | "DISK_FAILED"): PortError {
    finish(code === "DISK_FAILED" && this.#prng.chance(1, 2));
    this.#failure = new PortError({ code, facts: { path: this.#table.name } });
    return this.#failure;
  }

  #refuseClosed(): void {
    if (!this.#closed) return;
    throw new PortError({ code: "CLOSED", facts: { path: this.#table.name } });
  }
}

function entriesIn(table: SimTable, range: KeyRange): readonly Entry[] {
  const { keys } = table;
  const first = placeOf(keys, range.from);
  const end = range.to === undefined ? keys.length : placeOf(keys, range.to);
  const count = Math.min(Math.max(0, end - first), range.limit ?? Infinity);
  const start = range.reverse === true ? end - count : first;
  const found = keys.slice(start, start + count).map((text) => table.entry(text));
  return range.reverse === true ? found.toReversed() : found;
}

/** The number of keys below this one. */
function placeOf(keys: readonly string[], key: Uint8Array): number {
  const text = latin1FromBytes(key);
  let [low, high] = [0, keys.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (defined(keys[middle], "a place within the table") < text) low = middle + 1;
    else high = middle;
  }
  return low;
}

function inOrder(one: string, other: string): number {
  return one < other ? -1 : 1;
}

function merged(many: readonly string[], few: readonly string[]): readonly string[] {
  const whole: string[] = [];
  let next = 0;
  for (const text of few) {
    for (; next < many.length; next++) {
      const other = defined(many[next], "a place within the list");
      if (other > text) break;
      whole.push(other);
    }
    whole.push(text);
  }
  for (; next < many.length; next++) whole.push(defined(many[next], "a place within the list"));
  return whole;
}
