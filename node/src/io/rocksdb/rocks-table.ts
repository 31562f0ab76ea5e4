/** The `Table` port over one RocksDB database. */
import type { RocksDatabase } from "@harperfast/rocksdb-js";
import { assert, defined } from "@pyralog/chain/base";
import { PortError, type KeyRange, type Table, type TableWrite } from "#ports";
import { portErrorFrom } from "../port-error-from.ts";
import { systemTimers } from "../system.ts";
import { engineOptions } from "./engine-options.ts";
import { HeldFiles } from "./held-files.ts";
import type { Engine } from "./load-engine.ts";
import { lowerCompactionPriority } from "./lower-priority.ts";
import { WriteBack } from "./write-back.ts";

/** Entries read before yielding to the event loop; a large value counts as several. */
const scanPage = 500;
/** A scan also yields after this long, since the disk may be slow. */
const scanMsMax = 4;
/** Writes submitted before yielding to the event loop; a large value counts as several. */
const writesPerTurn = 500;
const bytesPerWrite = 2_048;

const jobProperties = [
  "rocksdb.num-immutable-mem-table",
  "rocksdb.num-running-compactions",
  "rocksdb.compaction-pending",
];

/** RocksDB throttles every write, for seconds, from 20 files in its first level. */
const congestedFilesMin = 14;

const bufferBytesDefault = 16 * 1024 * 1024;
/**
 * A buffer that fills this slowly, as an idle chain's do, is written out at a fraction of its size.
 * A busy table needs the whole buffer, or RocksDB would merge its files that much more often.
 */
const slowlyFilled = { batchesMin: 256, bufferShare: 1 / 4 };

/**
 * V8 keeps arrays of up to 64 bytes on its heap, and moves each to memory of its own when native
 * code asks for its address. The engine copies a value at once, so these go through one buffer.
 */
const shortValue = new ArrayBuffer(64);
const shortValues = Array.from(
  { length: 65 },
  (_, length) => new Uint8Array(shortValue, 0, length),
);

function outsideHeap(value: Uint8Array): Uint8Array {
  const copy = shortValues[value.length];
  copy?.set(value);
  return copy ?? value;
}

interface Entry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

interface Gathered {
  readonly batches: (readonly TableWrite[])[];
  readonly written: Promise<void>;
}

/** After one failed write every later write fails too: it may or may not be on the disk. */
export class RocksTable implements Table {
  readonly #engine: Engine;
  readonly #database: RocksDatabase;
  readonly #closed: (() => void) | undefined;
  readonly #bufferBytes: number;
  /** An estimate of the write buffer's contents. */
  #buffered = { batches: 0, bytes: 0 };
  #flushed: Promise<void> = Promise.resolve();
  readonly #writeBack: WriteBack;
  readonly #heldFiles: HeldFiles | undefined;
  readonly #reading = new Set<Promise<unknown>>();
  #defragmentations = 0;
  #isClosed = false;
  #failure: PortError | undefined;
  #gathered: Gathered | undefined;
  #lastWritten: Promise<unknown> = Promise.resolve();

  constructor(options: {
    readonly engine: Engine;
    readonly path: string;
    readonly isCached?: boolean;
    readonly bufferBytes?: number;
    readonly freesGradually?: boolean;
    /** Called once, when the table may be opened again. */
    readonly closed?: () => void;
  }) {
    const { engine, path, isCached = true, bufferBytes = bufferBytesDefault, closed } = options;
    this.#engine = engine;
    this.#database = engine.RocksDatabase.open(path, {
      ...engineOptions,
      noBlockCache: !isCached,
      writeBufferSize: bufferBytes,
    });
    this.#closed = closed;
    this.#bufferBytes = bufferBytes;
    lowerCompactionPriority();
    this.#heldFiles = options.freesGradually === true ? new HeldFiles(path) : undefined;
    this.#writeBack = new WriteBack({
      path,
      changed: () => void this.#heldFiles?.refresh(),
      isBusy: () =>
        this.#defragmentations > 0 ||
        jobProperties.some((name) => (this.#database.getDBIntProperty(name) ?? 0) > 0),
      failed: (error) => void (this.#failure ??= this.#portError(error)),
    });
  }

  get isCongested(): boolean {
    if (this.#isClosed) return false;
    const files = this.#database.getDBProperty("rocksdb.num-files-at-level0");
    return Number(defined(files, "the engine counts its files")) >= congestedFilesMin;
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    this.#assertOpen();
    try {
      const value: Uint8Array | undefined = this.#database.getSync(key);
      return value;
    } catch (error) {
      throw this.#portError(error);
    }
  }

  borrowSync(key: Uint8Array): Uint8Array | undefined {
    this.#assertOpen();
    try {
      const value: (Uint8Array & { end?: number }) | number | undefined =
        this.#database.getBinaryFastSync(key);
      assert(typeof value !== "number", "a value is bytes");
      return value && new Uint8Array(value.buffer, value.byteOffset, value.end ?? value.length);
    } catch (error) {
      throw this.#portError(error);
    }
  }

  async get(key: Uint8Array): Promise<Uint8Array | undefined> {
    this.#assertOpen();
    try {
      const value = await this.#database.getBinary(key);
      assert(typeof value !== "number", "a value is bytes");
      return value === undefined ? undefined : plain(value);
    } catch (error) {
      throw this.#portError(error);
    }
  }

  async getMany(keys: readonly Uint8Array[]): Promise<readonly (Uint8Array | undefined)[]> {
    this.#assertOpen();
    const reading = (async () => this.#database.getManyBinary([...keys]))();
    this.#reading.add(reading);
    try {
      return (await reading).map((value) => value && plain(value));
    } catch (error) {
      throw this.#portError(error);
    } finally {
      this.#reading.delete(reading);
    }
  }

  async *scan(range: KeyRange): AsyncIterable<readonly [Uint8Array, Uint8Array]> {
    this.#assertOpen();
    try {
      let [left, endMs] = [scanPage, performance.now() + scanMsMax];
      const entries: Iterable<Entry> = this.#database.getRange(rangeOptions(range));
      for (const { key, value } of entries) {
        yield [key, value];
        left -= 1 + Math.floor(value.length / bytesPerWrite);
        if (left <= 0 || performance.now() >= endMs) {
          await systemTimers.pause();
          [left, endMs] = [scanPage, performance.now() + scanMsMax];
        }
        this.#assertOpen();
      }
    } catch (error) {
      throw this.#portError(error);
    }
  }

  scanSync(range: KeyRange): readonly (readonly [Uint8Array, Uint8Array])[] {
    this.#assertOpen();
    try {
      const entries: Iterable<Entry> = this.#database.getRange(rangeOptions(range));
      return Array.from(entries, ({ key, value }) => [key, value] as const);
    } catch (error) {
      throw this.#portError(error);
    }
  }

  /** Reads as much as time allows, so that RocksDB's checksums detect corruption early. */
  async readOver(msMax: number): Promise<void> {
    const end = performance.now() + msMax;
    const entries: Iterable<unknown> = this.#database.getRange({ values: false, fillCache: false });
    let left = scanPage;
    try {
      for (const _ of entries) {
        if (--left > 0) continue;
        if (performance.now() > end) return;
        left = scanPage;
        await systemTimers.pause();
      }
    } catch (error) {
      throw this.#portError(error);
    }
  }

  /**
   * Group commit: batches that arrive during a commit are merged into the next one and share its
   * sync. So each log record is synced before the next begins.
   */
  async write(batch: readonly TableWrite[]): Promise<void> {
    this.#assertOpen();
    this.#gathered ??= this.#gather();
    this.#gathered.batches.push(batch);
    return this.#gathered.written;
  }

  #gather(): Gathered {
    const batches: (readonly TableWrite[])[] = [];
    const written = this.#lastWritten.then(() => {
      this.#gathered = undefined;
      return this.#commit(batches.flat());
    });
    this.#lastWritten = written.catch(() => undefined);
    return { batches, written };
  }

  async #commit(batch: readonly TableWrite[]): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure;
    try {
      await this.#write(batch);
    } catch (error) {
      this.#failure = this.#portError(error);
      throw this.#failure;
    }
  }

  async #write(batch: readonly TableWrite[]): Promise<void> {
    const { Transaction } = this.#engine;
    const transaction = new Transaction(this.#database.store, { disableSnapshot: true });
    let left = writesPerTurn;
    for (const { key, value } of batch) {
      if (value === undefined) transaction.removeSync(key);
      else transaction.putSync(key, outsideHeap(value));
      this.#buffered.bytes += key.length + (value?.length ?? 0);
      left -= 1 + Math.floor((value?.length ?? 0) / bytesPerWrite);
      if (left > 0) continue;
      left = writesPerTurn;
      await systemTimers.pause();
    }
    await transaction.commit();
    this.#writeBack.wake();
    await this.#database.syncWal();
    this.#flushIfSlowlyFilled();
  }

  /** Flushes in the background, which is safe because the log already has the data. */
  #flushIfSlowlyFilled(): void {
    const { bytes } = this.#buffered;
    const isSlow = ++this.#buffered.batches >= slowlyFilled.batchesMin;
    if (bytes < this.#bufferBytes * (isSlow ? slowlyFilled.bufferShare : 1)) return;
    this.#buffered = { batches: 0, bytes: 0 };
    // A full buffer is flushed by the engine.
    if (!isSlow) return;
    this.#flushed = this.#flushed
      .then(() => this.#database.flush())
      .catch((error: unknown) => void (this.#failure ??= this.#portError(error)));
  }

  /** Rewrites every file, on the engine's own threads. */
  async defragment(): Promise<void> {
    await this.#lastWritten;
    this.#assertOpen();
    this.#defragmentations++;
    try {
      this.#writeBack.wake();
      await this.#database.compact({ bottommost: true });
      await this.#heldFiles?.freed();
    } catch (error) {
      throw this.#portError(error);
    } finally {
      this.#defragmentations--;
    }
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    await this.#lastWritten;
    await this.#flushed;
    await Promise.allSettled(this.#reading);
    await this.#writeBack.close();
    await this.#heldFiles?.close();
    try {
      this.#database.close();
    } catch (error) {
      throw this.#portError(error);
    } finally {
      this.#closed?.();
    }
  }

  #assertOpen(): void {
    if (!this.#isClosed) return;
    throw new PortError({ code: "CLOSED", facts: { path: this.#database.path } });
  }

  #portError(error: unknown): PortError {
    return portErrorFrom(error, this.#database.path);
  }
}

/** The engine rejects an empty key, and expects a reversed range's bounds swapped. */
function rangeOptions({ from, to, reverse = false, limit }: KeyRange): object {
  const first = from.length === 0 ? undefined : from;
  return {
    ...(reverse ? { start: to, end: first } : { start: first, end: to }),
    ...(limit === undefined ? {} : { limit }),
    reverse,
    exclusiveStart: false,
    inclusiveEnd: false,
  };
}

function plain(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
