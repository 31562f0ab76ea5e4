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

/** Long enough to include several blocks of the chain that runs alongside. */
const idleMsDefault = 4_000;
const settleMs = 600;

/**
 * Microseconds per operation, minus idle use. Idle use is measured just before, since it varies on
 * a shared machine.
 */
export async function measureCpu({ pids, client }: Side, load: Load): Promise<number> {
  const idle = await used(pids, () => sleep(load.idleMs ?? idleMsDefault));
  const { micros, ms } = await used(pids, () => load.run(client, load.count));
  return (micros - (idle.micros / idle.ms) * ms) / load.count;
}

/**
 * For short loads that take turns. Each is charged the checkpoints and collections that follow it,
 * which `measureCpu` would subtract from the next one as idle use. Call it while the side is idle.
 */
export async function createCpuMeter(side: Side): Promise<(load: Load) => Promise<number>> {
  const rates: number[] = [];
  while (rates.length < 3) {
    const { micros, ms } = await used(side.pids, () => sleep(settleMs));
    rates.push(micros / ms);
  }
  return async (load) => {
    const work = (): Promise<void> => load.run(side.client, load.count).then(() => sleep(settleMs));
    const { micros, ms } = await used(side.pids, work);
    return (micros - Math.min(...rates) * ms) / load.count;
  };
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
