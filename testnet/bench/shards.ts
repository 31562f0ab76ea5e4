/**
 * What shards gain and cost. `--scaling`, `--costs`, `--move` or `--watch` runs one part, `--small`
 * a short form, and `--release=COMMIT` or `--release=FOLDER` names the version to compare with.
 */
import type { Figure } from "./measure.ts";
import { measureCosts } from "./shards/costs.ts";
import { measureMove } from "./shards/move-pause.ts";
import { measureScaling } from "./shards/scaling.ts";
import { measureWatch } from "./shards/watch-delay.ts";

const parts = [
  { flag: "--scaling", measure: measureScaling },
  { flag: "--costs", measure: measureCosts },
  { flag: "--move", measure: measureMove },
  { flag: "--watch", measure: measureWatch },
] as const;

export async function run(report: (figure: Figure) => void): Promise<void> {
  const named = parts.filter(({ flag }) => process.argv.includes(flag));
  for (const { measure } of named.length > 0 ? named : parts) await measure(report);
}
