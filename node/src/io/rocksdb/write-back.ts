/**
 * Syncs RocksDB's new files while they grow, like its `bytes_per_sync`, which the binding does not
 * expose. RocksDB would sync up to 256 MiB at once, and the Raft log's sync would queue behind it.
 */
import { statSync } from "node:fs";
import { open, readdir } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { errorCodeOf } from "../port-error-from.ts";
import { unsyncedBytesMax } from "../large-files.ts";
import { dataFile } from "./held-files.ts";

interface Parts {
  readonly path: string;
  /** Whether a flush or a compaction is running or due. */
  readonly isBusy: () => boolean;
  /** Called during a job, if a data file has appeared or gone. */
  readonly changed?: () => void;
  readonly failed: (error: unknown) => void;
}

const pollMs = 15;
/** One job runs after another, with a gap. */
const idlePollsMax = 3;
/**
 * A compaction's files can be older than those of 36 flushes, after which RocksDB stops writes.
 * Each job writes a sorted file and one of large values, and a compaction several.
 */
const newestCount = 96;
/** A file that had not grown at the last look is skipped for so many polls. */
const quietPolls = 3;

interface Watched {
  readonly path: string;
  size: number;
  syncedSize: number;
  skips: number;
}

export class WriteBack {
  readonly #parts: Parts;
  #watched = new Map<string, Watched>();
  #listing = "";
  #running: Promise<void> | undefined;
  #isClosed = false;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Call when RocksDB may have begun a job. */
  wake(): void {
    if (this.#running !== undefined || this.#isClosed || !this.#parts.isBusy()) return;
    this.#running = this.#run()
      .catch(this.#parts.failed)
      .finally(() => {
        this.#running = undefined;
      });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#running;
  }

  async #run(): Promise<void> {
    for (let idlePolls = 0; idlePolls < idlePollsMax;) {
      await sleep(pollMs);
      if (this.#isClosed) return;
      idlePolls = this.#parts.isBusy() ? 0 : idlePolls + 1;
      await this.#syncGrown();
    }
  }

  async #syncGrown(): Promise<void> {
    const { path } = this.#parts;
    const names = ((await readdir(path).catch(skipped)) ?? []).filter((one) => dataFile.test(one));
    const listing = names.join();
    if (listing !== this.#listing) {
      this.#listing = listing;
      this.#watch(names);
      this.#parts.changed?.();
    }
    for (const file of this.#watched.values()) {
      if (file.skips-- > 0) continue;
      const size = sizeOf(file.path);
      file.skips = size > file.size ? 0 : quietPolls;
      file.size = size;
      if (size - file.syncedSize < unsyncedBytesMax) continue;
      await syncFile(file.path);
      file.syncedSize = size;
    }
  }

  #watch(names: readonly string[]): void {
    const newest = names
      .toSorted((one, other) => Number.parseInt(other, 10) - Number.parseInt(one, 10))
      .slice(0, newestCount);
    const watched = new Map<string, Watched>();
    for (const name of newest) {
      const path = join(this.#parts.path, name);
      watched.set(name, this.#watched.get(name) ?? { path, size: -1, syncedSize: 0, skips: 0 });
    }
    this.#watched = watched;
  }
}

/** Synchronous, since a busy event loop takes longer for a few turns than RocksDB for a file. */
function sizeOf(path: string): number {
  try {
    return statSync(path).size;
  } catch (error) {
    return skipped(error) ?? 0;
  }
}

/** A failed sync is thrown: on some systems RocksDB's own would not report it again. */
async function syncFile(path: string): Promise<void> {
  const file = await open(path, "r+").catch(skipped);
  try {
    await file?.datasync();
  } finally {
    await file?.close();
  }
}

/** A file may be deleted or locked meanwhile. Skipping it is safe, since RocksDB syncs it too. */
function skipped(error: unknown): undefined {
  if (errorCodeOf(error) === undefined) throw error;
  return undefined;
}
