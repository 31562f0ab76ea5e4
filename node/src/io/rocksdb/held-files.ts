/**
 * Keeps RocksDB's data and log files open, so that the space of one that it deletes can be freed
 * gradually. This is what its `SstFileManager` does, which the binding does not expose.
 */
import { open, readdir, type FileHandle } from "node:fs/promises";
import { join } from "node:path";
import { syncDirectory } from "../durable-directory.ts";
import { FreeingQueue } from "../freeing-queue.ts";

const heldMax = 512;
/** A file that a long scan was reading is deleted when the scan ends, and not by a job. */
const pollMs = 5_000;

export const dataFile: RegExp = /^\d+\.(?:sst|blob)$/;
const heldFile = /^\d+\.(?:sst|blob|log)$/;

/** No failure matters here: RocksDB then frees the file at once. */
const ignored = (): undefined => undefined;

export class HeldFiles {
  readonly #path: string;
  readonly #held = new Map<string, FileHandle>();
  readonly #queue: FreeingQueue;
  #isClosed = false;
  #refreshed: Promise<void> = Promise.resolve();
  #timer: NodeJS.Timeout | undefined;

  constructor(path: string) {
    this.#path = path;
    this.#queue = new FreeingQueue(path);
  }

  /** Holds the new files, and begins to free the deleted ones. */
  refresh(): Promise<void> {
    this.#refreshed = this.#refreshed.then(() => this.#refresh()).catch(ignored);
    return this.#refreshed;
  }

  /** Resolves when the files that have been deleted take no space. */
  async freed(): Promise<void> {
    await this.refresh();
    await this.#queue.freed();
  }

  /** Frees the rest at once. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#queue.hurry();
    clearInterval(this.#timer);
    await this.freed();
    for (const file of this.#held.values()) await file.close().catch(ignored);
    this.#held.clear();
  }

  async #refresh(): Promise<void> {
    if (this.#isClosed || process.platform !== "linux") return;
    this.#timer ??= setInterval(() => void this.refresh(), pollMs).unref();
    const names = new Set((await readdir(this.#path)).filter((name) => heldFile.test(name)));
    const gone = [...this.#held].filter(([name]) => !names.has(name));
    // Otherwise a power cut could bring back the name of a shortened file.
    if (gone.length > 0) await syncDirectory(this.#path);
    for (const [name, file] of gone) {
      this.#held.delete(name);
      this.#queue.add(file);
    }
    // The oldest first, since they are the next to be merged. Logs are few and short-lived.
    for (const name of [...names].toSorted()) {
      if (this.#held.has(name) || (this.#held.size >= heldMax && dataFile.test(name))) continue;
      const file = await open(join(this.#path, name), "r+").catch(ignored);
      if (file !== undefined) this.#held.set(name, file);
    }
  }
}
