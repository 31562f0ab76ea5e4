/**
 * Loads four Pyralog validators with signed transfers, and four CometBFT ones with as many bytes
 * for its key-value store, which checks no signature. Lag is measured as the latency of `/health`.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { Yardstick } from "#processes";
import { summaryOf } from "../measure.ts";
import type { LoadedNode } from "../network/load.ts";
import { ownRoot, startLocal } from "../network/local.ts";
import { measureLoad } from "../network/measure-load.ts";
import { scrapeLagMs } from "../network/metrics.ts";
import { createSenders, genesisPatch } from "../network/senders.ts";
import { signSendsFor } from "../network/sign-sends-for.ts";
import { kvstoreTxs, startOriginalNetwork } from "../peers/original-network.ts";
import { reportPair, type Comparison } from "./comparison.ts";

const senders = 1_000;
/** V8's JIT compiler needs more warm-up rounds than Go's caches do. */
const warmRounds = { ours: 40, theirs: 10 };
const measuredRounds = 30;
const runs = 3;
const rootFlag = "--root=";
const probeMs = 50;

interface Side {
  readonly cpuMicros: number;
  readonly cpuMicrosByRun: readonly number[];
  readonly healthMs: number;
}

interface OurSide extends Side {
  readonly floorMicros: number;
  readonly lagMs: number;
}

export async function measureTransfers(comparison: Comparison): Promise<void> {
  const { report } = comparison;
  const [ours, theirs] = [await measureOurs(comparison), await measureTheirs(comparison)];
  const cpu = { ours: ours.cpuMicros, theirs: theirs.cpuMicros, ratioGoal: "≤ 1.4" };
  reportPair(report, { figure: "CPU per transfer, four validators", unit: "µs", ...cpu });
  reportCost(report, ours);
  const lag = { value: ours.lagMs, unit: "ms", compared: "goal ≤ 20" };
  report({ figure: "event-loop lag p99, worst node", ...lag });
  const health = { ours: ours.healthMs, theirs: theirs.healthMs };
  reportPair(report, { figure: "wait for /health, p99", unit: "ms", ...health });
}

/** Our side alone. `--root=FOLDER` runs the nodes of another clone under the same load. */
export async function measureCost(comparison: Omit<Comparison, "program">): Promise<void> {
  reportCost(comparison.report, await measureOurs(comparison));
}

function reportCost(report: Comparison["report"], ours: OurSide): void {
  const ratios = ours.cpuMicrosByRun.map((micros) => micros / ours.floorMicros);
  const note = `${ours.cpuMicros.toFixed(0)} and ${ours.floorMicros.toFixed(0)} µs; goal ≤ 3`;
  report({
    figure: "CPU per transfer ÷ four signature checks",
    unit: "×",
    ...summaryOf(ratios, note),
  });
}

async function measureOurs({ scale }: Pick<Comparison, "scale">): Promise<OurSide> {
  const accounts = createSenders(senders);
  const root =
    process.argv.find((word) => word.startsWith(rootFlag))?.slice(rootFlag.length) ?? ownRoot;
  const shape = { basePort: 31_656, clusters: 4, nodes: 1, root };
  const local = await startLocal(genesisPatch(accounts, root), shape);
  try {
    const { nodes } = local;
    const rounds = (warmRounds.ours + measuredRounds) * scale;
    const txs = await signSendsFor(local, { senders: accounts, rounds });
    let yardstick: Yardstick | undefined;
    const beginning = async (): Promise<void> => {
      await scrapeLagMs(local);
      yardstick = new Yardstick();
    };
    const warmTxs = warmRounds.ours * scale * senders;
    const side = await measureSide({ nodes, txs, warmTxs, beginning });
    const floorMicros = nodes.length * (yardstick?.stop() ?? Number.NaN);
    return { ...side, floorMicros, lagMs: await scrapeLagMs(local) };
  } finally {
    await local.stop();
  }
}

async function measureTheirs({ program, scale }: Comparison): Promise<Side> {
  const original = await startOriginalNetwork(program);
  try {
    const warmTxs = warmRounds.theirs * scale * senders;
    const txs = kvstoreTxs(warmTxs + measuredRounds * scale * senders);
    return await measureSide({ nodes: original.nodes, txs, warmTxs });
  } finally {
    await original.stop();
  }
}

async function measureSide(
  load: Omit<Parameters<typeof measureLoad>[0], "senders">,
): Promise<Side> {
  const ended = new AbortController();
  let waits: Promise<readonly number[]> = Promise.resolve([]);
  const beginning = async (): Promise<void> => {
    await load.beginning?.();
    waits = probe(load.nodes, ended.signal);
  };
  const measured = measureLoad({ ...load, senders, beginning, runs });
  const { cpuMicrosPerTx, cpuMicrosByRun } = await measured.finally(() => ended.abort());
  const sorted = (await waits).toSorted((left, right) => left - right);
  const healthMs = sorted[Math.floor(sorted.length * 0.99)] ?? Number.NaN;
  return { cpuMicros: cpuMicrosPerTx, cpuMicrosByRun, healthMs };
}

/** Asks the nodes in turn. A node that does not answer fails the load. */
async function probe(nodes: readonly LoadedNode[], end: AbortSignal): Promise<readonly number[]> {
  const waitsMs: number[] = [];
  while (!end.aborted) {
    const startedMs = performance.now();
    const asked = fetch(`${nodes[waitsMs.length % nodes.length]?.rpc}/health`);
    await asked.then((response) => response.text()).catch(() => undefined);
    waitsMs.push(performance.now() - startedMs);
    await sleep(probeMs);
  }
  return waitsMs;
}
