/** Two hundred seeds of a simulated cluster, whose every answer and event is checked. */
import { fork } from "node:child_process";
import { availableParallelism } from "node:os";
import { fileURLToPath } from "node:url";
import type { SoakOptions, SoakReport } from "./suite.ts";

const seedsCount = 200;
const processesMax = 2;
const sayEvery = 20;

export interface ClusterReport {
  readonly seed: number;
  readonly failure: string;
  readonly counts: Readonly<Record<string, number>>;
}

export function soakCluster(options: SoakOptions): Promise<SoakReport> {
  return soakSeeds(options, new URL("cluster-worker.ts", import.meta.url));
}

/** The same number of seeds, for replicating clusters. */
export function soakReplication(options: SoakOptions): Promise<SoakReport> {
  return soakSeeds(options, new URL("replication-worker.ts", import.meta.url));
}

/** And for bank transfers across shards. */
export function soakShards(options: SoakOptions): Promise<SoakReport> {
  return soakSeeds(options, new URL("shards-worker.ts", import.meta.url));
}

async function soakSeeds({ seed: first, say }: SoakOptions, worker: URL): Promise<SoakReport> {
  const reports: ClusterReport[] = [];
  const seeds = Array.from({ length: seedsCount }, (_, index) => first + index);
  const take = (report: ClusterReport): void => {
    reports.push(report);
    if (report.failure !== "") say(report.failure);
    if (reports.length % sayEvery === 0) say(`${reports.length} of ${seedsCount} seeds`);
  };
  const count = Math.min(processesMax, availableParallelism());
  await Promise.all(Array.from({ length: count }, () => runWorker(worker, { seeds, take })));
  const broken = reports.filter(({ failure }) => failure !== "");
  return {
    seeds: `${first}–${first + seedsCount - 1}`,
    counts: countsOf(reports),
    failures: broken.map(({ seed }) => `seed ${seed} broken`),
  };
}

/** Feeds seeds to one worker process until none is left. */
function runWorker(
  worker: URL,
  { seeds, take }: { readonly seeds: number[]; readonly take: (report: ClusterReport) => void },
): Promise<void> {
  const child = fork(fileURLToPath(worker), { stdio: "inherit" });
  let isEnough = false;
  const handOut = (): void => {
    const seed = seeds.shift();
    isEnough = seed === undefined;
    if (isEnough) child.disconnect();
    else child.send({ seed });
  };
  return new Promise((resolve, reject) => {
    child.on("message", (report: ClusterReport) => {
      take(report);
      handOut();
    });
    child.on("error", reject);
    child.on("exit", (...[code, signal]) => {
      // `guard.js` sends SIGTERM once the parent disconnects.
      if (isEnough && (code === 0 || signal === "SIGTERM")) resolve();
      else reject(new Error(`a simulating process ended early, with ${code ?? signal}`));
    });
    handOut();
  });
}

function countsOf(reports: readonly ClusterReport[]): string {
  const sums = new Map<string, number>();
  for (const { counts } of reports) {
    for (const [name, count] of Object.entries(counts)) {
      sums.set(name, (sums.get(name) ?? 0) + count);
    }
  }
  return [...sums].map(([name, count]) => `${name}: ${count}`).join(", ");
}
