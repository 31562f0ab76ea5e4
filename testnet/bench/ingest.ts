/**
 * Compares the bulk stream's CPU and memory with etcd's transactions of 100 puts, on three nodes.
 */
import { readFileSync } from "node:fs";
import { compareLoads, withSides } from "./cluster/compare.ts";
import { ingest, transactions, transactionsOfNewKeys } from "./cluster/loads.ts";
import { findOriginals } from "./cluster/original.ts";
import type { Side } from "./cluster/side.ts";
import type { Figure } from "./measure.ts";

export async function run(report: (figure: Figure) => void): Promise<void> {
  await withSides(findOriginals().slice(0, 1), async (sides) => {
    for (const [keys, isNew, original] of [
      ["the same 1,000 keys", false, transactions],
      ["new keys", true, transactionsOfNewKeys],
    ] as const) {
      const ours = ingest({ together: 1_000, isNew });
      const loads = { ours, original };
      await compareLoads(sides, { figure: `bulk ingest, ${keys} (goal 0.33)`, loads, report });
    }
    for (const [version, original] of sides.originals) {
      report({
        figure: "peak memory of a node (goal 500)",
        value: peakMegabytesOf(sides.ours),
        unit: "MB",
        compared: `${peakMegabytesOf(original).toFixed(0)} MB in etcd ${version}`,
      });
    }
  });
}

function peakMegabytesOf({ pids }: Side): number {
  const kibibytes = pids.map((pid) =>
    Number(/VmHWM:\s+(\d+) kB/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]),
  );
  return (Math.max(...kibibytes) * 1024) / 1e6;
}
