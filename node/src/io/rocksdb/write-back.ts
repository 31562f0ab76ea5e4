/**
 * Syncs RocksDB's new files while they grow, like its `bytes_per_sync`, which the binding does not
 * expose. RocksDB would sync up to 256 MiB at once, and the Raft log's sync would queue behind it.
 */
import { open, readdir, stat } from "node:fs/promises";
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
  readonly changed?: () => Promise<void> | undefined;
  readonly failed: (error: unknown) => void;
}

const pollMs = 15;
/** One job runs after another, with a gap. */
const idlePollsMax = 3;
/** A flush and a compaction each write one sorted file and one file of large values. */
const newestCount = 6;

export class WriteBack {
  readonly #parts: Parts;
  #syncedSizes = new Map<string, number>();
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
    if (listing !== this.#listing) await this.#parts.changed?.();
    this.#listing = listing;
    const newest = names
      .toSorted((one, other) => Number.parseInt(other, 10) - Number.parseInt(one, 10))
      .slice(0, newestCount);
    const sizes = new Map<string, number>();
    for (const name of newest) {
      const synced = this.#syncedSizes.get(name) ?? 0;
      const size = (await stat(join(path, name)).catch(skipped))?.size ?? 0;
      const isDue = size - synced >= unsyncedBytesMax;
      if (isDue) await syncFile(join(path, name));
      sizes.set(name, isDue ? size : synced);
    }
    this.#syncedSizes = sizes;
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
