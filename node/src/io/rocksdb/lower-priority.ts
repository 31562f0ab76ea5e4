import { readdirSync, readFileSync } from "node:fs";
import { getPriority, setPriority } from "node:os";

/** A third of the event loop's share of a core, so that merging still keeps up. */
const nicenessAdded = 5;
const nicenessMax = 19;

/** Makes RocksDB's compactions give way to requests. Only Linux has priorities for threads. */
export function lowerCompactionPriority(): void {
  if (process.platform !== "linux") return;
  try {
    const niceness = Math.min(nicenessMax, getPriority(process.pid) + nicenessAdded);
    for (const thread of readdirSync("/proc/self/task")) {
      const name = readFileSync(`/proc/self/task/${thread}/comm`, "latin1");
      if (name.startsWith("rocksdb:low")) setPriority(Number(thread), niceness);
    }
  } catch {
    // A thread has ended meanwhile, or a sandbox forbids it. Requests then wait a little longer.
  }
}
