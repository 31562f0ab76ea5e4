/** One of the two systems under comparison, and its resource use. */
import { setTimeout as sleep } from "node:timers/promises";
import { cpuMicrosOf } from "../network/usage.ts";
import type { Client } from "./client.ts";
import type { Load } from "./loads.ts";

export interface Side {
  readonly pids: readonly number[];
  readonly client: Client;
  stop(): Promise<void>;
}

/** Each sample includes a block of the chain that runs alongside. */
const idleSamples = { count: 3, ms: 1_000 };
const settleMs = 600;

/**
 * Microseconds per operation, minus idle use. Idle use is measured just before, since it varies on
 * a shared machine.
 */
export async function measureCpu({ pids, client }: Side, load: Load): Promise<number> {
  const idleRate = await idleRateOf(pids);
  const { micros, ms } = await used(pids, () => load.run(client, load.count));
  return (micros - idleRate * ms) / load.count;
}

/**
 * For short loads that take turns. Each is charged the checkpoints and collections that follow it,
 * which `measureCpu` leaves out. Call it while the side is idle.
 */
export async function createCpuMeter(side: Side): Promise<(load: Load) => Promise<number>> {
  const idleRate = await idleRateOf(side.pids);
  return async (load) => {
    const work = (): Promise<void> => load.run(side.client, load.count).then(() => sleep(settleMs));
    const { micros, ms } = await used(side.pids, work);
    return (micros - idleRate * ms) / load.count;
  };
}

/** The lowest sample: one with a collection in it would cancel much of a load's cost. */
async function idleRateOf(pids: readonly number[]): Promise<number> {
  const rates: number[] = [];
  while (rates.length < idleSamples.count) {
    const { micros, ms } = await used(pids, () => sleep(idleSamples.ms));
    rates.push(micros / ms);
  }
  return Math.min(...rates);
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
