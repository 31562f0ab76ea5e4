/** One of the two that are measured, and what it uses. */
import { setTimeout as sleep } from "node:timers/promises";
import { cpuMicrosOf } from "../network/usage.ts";
import type { Client } from "./client.ts";
import type { Load } from "./loads.ts";

export interface Side {
  /** Of its nodes. */
  readonly pids: readonly number[];
  readonly client: Client;
  stop(): Promise<void>;
}

/** Some blocks of a chain that runs beside the data. */
const idleMsDefault = 4_000;

/**
 * Microseconds for each operation, without what the nodes use when nobody asks. That is measured
 * right before: on a machine that others use as well, it differs from one minute to the next.
 */
export async function measureCpu({ pids, client }: Side, load: Load): Promise<number> {
  const idle = await used(pids, () => sleep(load.idleMs ?? idleMsDefault));
  const { micros, ms } = await used(pids, () => load.run(client, load.count));
  return (micros - (idle.micros / idle.ms) * ms) / load.count;
}

async function used(
  pids: readonly number[],
  work: () => Promise<void>,
): Promise<{ readonly micros: number; readonly ms: number }> {
  const micros = (): number => pids.reduce((sum, pid) => sum + cpuMicrosOf(pid), 0);
  const [before, startMs] = [micros(), performance.now()];
  await work();
  return { micros: micros() - before, ms: performance.now() - startMs };
}
