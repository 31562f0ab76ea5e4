/** What all processes that run a client's query have in common. */
import { fork, type ChildProcess } from "node:child_process";
import { readFileSync, writeFile } from "node:fs";
import { setPriority } from "node:os";

const niceness = 5;

export function forkConfined(
  entry: URL,
  {
    args = [],
    flags = [],
  }: { readonly args?: readonly string[]; readonly flags?: readonly string[] },
): ChildProcess {
  // Withhold the node's settings, which may hold secrets.
  const variables = Object.entries(process.env).filter(([name]) => !name.startsWith("PYRALOG_"));
  // Large pages would slow each start, and raise the resident memory.
  const inherited = process.execArgv.filter((flag) => !flag.startsWith("--use-largepages"));
  return fork(entry, args, {
    serialization: "advanced",
    execArgv: [...inherited, ...flags],
    stdio: ["ignore", "ignore", "ignore", "ipc"],
    env: Object.fromEntries(variables),
  });
}

/** Resident bytes, now or at most. Zero without `/proc`, and for a process that has just ended. */
export function memoryOf({ pid }: ChildProcess, figure: "VmRSS" | "VmHWM"): number {
  try {
    const status = readFileSync(`/proc/${pid}/status`, "latin1");
    return 1024 * Number(new RegExp(`^${figure}:\\s*(\\d+)`, "m").exec(status)?.[1] ?? 0);
  } catch {
    return 0;
  }
}

/** Lowers this process's CPU priority, and makes it the OOM killer's first choice. */
export function yieldToNode(): void {
  if (process.platform === "linux") writeFile("/proc/self/oom_score_adj", "1000", () => undefined);
  try {
    setPriority(niceness);
  } catch {
    // The node itself runs at a lower priority, which this process has inherited.
  }
}
