/**
 * The short form of `cluster`: compares single puts and reads with etcd's on three nodes, by server
 * CPU with 256 calls in flight and by the latency of sequential puts. `--latency` runs that alone.
 */
import { compareLoads, withSides, type Sides } from "./cluster/compare.ts";
import { puts, reads, timePuts } from "./cluster/loads.ts";
import { findOriginals } from "./cluster/original.ts";
import { median, summaryOf, type Figure } from "./measure.ts";

type Report = (figure: Figure) => void;

/** Until about 50,000 calls, compiling takes up to a third of a node's CPU. */
const rounds = { warm: 5, measured: 3 };
const timedPuts = 500;
const compared = [
  ["put (goal 0.7)", { ...puts, count: 10_000 }],
  ["linearizable read (goal 0.6)", { ...reads.linearizable, count: 15_000 }],
  ["serializable read (goal 0.6)", { ...reads.plain, count: 15_000 }],
] as const;

export async function run(report: Report): Promise<void> {
  await withSides(findOriginals().slice(0, 1), async (sides) => {
    for (const [figure, load] of process.argv.includes("--latency") ? [] : compared) {
      await compareLoads(sides, { figure, loads: { ours: load, original: load }, rounds, report });
    }
    await compareLatency(report, sides);
  });
}

async function compareLatency(report: Report, { ours, originals }: Sides): Promise<void> {
  for (const [version, original] of originals) {
    const runs: { readonly here: readonly number[]; readonly there: readonly number[] }[] = [];
    for (let round = 0; round < rounds.warm + rounds.measured; round++) {
      const here = await timePuts(ours.client, timedPuts);
      const there = await timePuts(original.client, timedPuts);
      if (round >= rounds.warm) runs.push({ here, there });
    }
    for (const percent of [50, 99]) {
      const at = (times: readonly number[]): number => percentile(times, percent);
      const [oursMs, originalMs] = (["here", "there"] as const).map((side) =>
        median(runs.map((one) => at(one[side]))).toFixed(2),
      );
      report({
        figure: `put latency p${percent}, one at a time${percent === 50 ? " (goal 1.1)" : ""}`,
        unit: "× etcd's",
        ...summaryOf(
          runs.map(({ here, there }) => at(here) / at(there)),
          `${oursMs} ms here, ${originalMs} ms in etcd ${version}`,
        ),
      });
    }
  }
}

function percentile(values: readonly number[], percent: number): number {
  const sorted = values.toSorted((left, right) => left - right);
  return sorted[Math.ceil((sorted.length * percent) / 100) - 1] ?? Number.NaN;
}
