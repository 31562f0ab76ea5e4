/** Parses the number of squarings that a user asks for, and reports progress. */
import { setImmediate } from "node:timers/promises";
import type { Output } from "#render";
import { durations, quantityFrom, usage } from "@pyralog/sdk/context";
import { stepSquarings, type Group } from "./group.ts";

export interface AmountWords {
  readonly squarings: string | undefined;
  readonly duration: string | undefined;
}

/** About thirty years. */
export const squaringsMax = 10 ** 15;
const sayEveryMs = 1000;
const trialSteps = 50;

export function squaringsFrom({ squarings, duration }: AmountWords, group: Group): number {
  if ((squarings === undefined) === (duration === undefined)) {
    throw usage("give either --squarings N or --for DURATION");
  }
  const count =
    squarings === undefined
      ? Math.ceil(quantityFrom(duration, durations) * squaringsPerMs(group))
      : Number(/^\d+(?:e\d+)?$/.exec(squarings)?.[0]);
  if (count >= 1 && count <= squaringsMax) return count;
  throw usage("the squarings are a whole number from 1 to 1e15, such as 5000000");
}

/** Measures CPU time, since wall time on a busy machine would make a lock too short. */
function squaringsPerMs(group: Group): number {
  const before = process.cpuUsage();
  let value = group.modulus / 3n;
  for (let step = 0; step < trialSteps; step++) value = group.square(value, stepSquarings);
  const { user, system } = process.cpuUsage(before);
  return (1000 * trialSteps * stepSquarings) / Math.max(1, user + system);
}

/** Runs a generator that yields its progress. `pause` is called about once a second. */
export async function withProgress<Value>(
  work: Generator<number, Value>,
  parts: { readonly output: Output; readonly total: number; readonly pause?: () => void },
): Promise<Value> {
  const { output, total, pause } = parts;
  let last: { readonly done: number; readonly atMs: number } | undefined;
  for (let step = work.next(); ; step = work.next()) {
    if (step.done === true) return step.value;
    const now = { done: step.value, atMs: performance.now() };
    last ??= now;
    if (now.atMs - last.atMs < sayEveryMs) continue;
    const leftMs = ((total - now.done) * (now.atMs - last.atMs)) / (now.done - last.done);
    pause?.();
    output.say(`${((100 * now.done) / total).toFixed(1)} %, about ${timeText(leftMs)} left.`);
    last = now;
    await setImmediate();
  }
}

function timeText(ms: number): string {
  const units = Object.entries({ d: 86_400_000, h: 3_600_000, min: 60_000 });
  const [unit, size] = units.find(([, length]) => ms >= 2 * length) ?? ["s", 1000];
  return `${Math.ceil(ms / size)} ${unit}`;
}
