/** Ten million keys on three members, within bounds on memory and on the wait of a put. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runLargeStore, type Phase } from "#scenarios";
import type { SoakOptions, SoakReport } from "./suite.ts";

const memoryBytesMax = 1024 ** 3;
const waitMsMax = 250;
const port = 19_871;

const megabytes = (bytes: number): string => `${Math.round(bytes / 1e6)} MB`;

export async function soakLarge(options: SoakOptions): Promise<SoakReport> {
  const { keys = 10_000_000, cgroup, say } = options;
  const cap = cgroup === undefined ? undefined : { parent: cgroup, bytes: memoryBytesMax };
  const directory = mkdtempSync(join(tmpdir(), "pyralog-soak-"));
  try {
    const phases = await runLargeStore({ directory, port, keys, idleMs: 10_000, cap, say });
    const worst = (name: Exclude<keyof Phase, "name">): number =>
      Math.max(...phases.map((phase) => phase[name]));
    const [member, command] = [worst("peakBytes"), worst("commandPeakBytes")];
    const peak = `a member had ${megabytes(member)}, a command ${megabytes(command)}`;
    const memory = cap === undefined ? "memory not capped" : "memory capped at 1 GiB";
    const counts =
      `${keys} keys, ${memory}, equal hashes; ${peak} at most; ` +
      `longest put ${worst("waitMs")} ms, longest turn ${worst("turnMs")} ms of CPU`;
    const failures = [
      ...(Math.max(member, command) > memoryBytesMax ? [peak] : []),
      ...phases
        .filter(({ waitMs }) => waitMs > waitMsMax)
        .map(({ name, waitMs }) => `${name}: a put waited ${waitMs} ms`),
    ];
    return { seeds: "fixed", counts, failures };
  } catch (error) {
    const failure = error instanceof Error ? error.message : String(error);
    return { seeds: "fixed", counts: "ended early", failures: [failure] };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
