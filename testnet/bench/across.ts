/**
 * Cross-cluster transactions: latency until every cluster shows one, CPU cost under load, and the
 * cost to uninvolved clusters. A transaction takes three blocks: submission, votes and outcome.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { createRpc, fetchStatus } from "@pyralog/sdk/client";
import { addressFromText } from "@pyralog/sdk/text";
import { Buyer } from "./across/buyer.ts";
import { Data } from "./across/data.ts";
import { reportOrdinaryWrites } from "./across/ordinary-writes.ts";
import { median, type Figure } from "./measure.ts";
import { startLocal, type Local } from "./network/local.ts";
import { cpuMicrosOf } from "./network/usage.ts";

type Report = (figure: Figure) => void;

/** One more cluster than any transaction involves. */
const clustersCount = 5;
const basePort = 35_656;
const alone = 8;
/** The limit on one account's pending transactions. */
const together = 100;
const idleMs = 5_000;

interface Network {
  readonly local: Local;
  readonly buyer: Buyer;
  readonly data: readonly Data[];
}

export async function run(report: Report): Promise<void> {
  const local = await startLocal({}, { basePort, clusters: clustersCount, nodes: 1 });
  const data = local.nodes.map(({ etcd }) => new Data(etcd));
  try {
    const buyer = await Buyer.create(local);
    for (const each of data) await each.grant(addressFromText(buyer.address, "pyr"));
    const network = { local, buyer, data };
    await reportOne(report, network);
    await sleep(idleMs);
    const idle = await measureIdle(local);
    for (const clusters of [2, 4]) await reportMany(report, { ...network, clusters, idle });
    const places = { busy: 0, frozen: 3, idle: clustersCount - 1 };
    await reportOrdinaryWrites(report, { local, buyer, ...places, keys: together });
  } finally {
    for (const each of data) each.close();
    await local.stop();
  }
}

const namesOf = (clusters: number): readonly string[] =>
  Array.from({ length: clusters }, (_, index) => `c${index}`);

/** Sequential transactions between two clusters. */
async function reportOne(report: Report, { local, buyer, data }: Network): Promise<void> {
  const rpc = createRpc(local.nodes[0]?.rpc ?? "");
  const found: { readonly ms: number; readonly heights: number }[] = [];
  const taking = data.slice(0, 2);
  for (let index = 0; index < alone; index++) {
    const tx = await buyer.sign(namesOf(taking.length), { key: `/bench/one/${index}` });
    const shown = taking.map((each) => each.until(each.seen + 1));
    const [{ height }, startMs] = [await fetchStatus(rpc), performance.now()];
    await buyer.submit(tx);
    await Promise.all(shown);
    const ms = performance.now() - startMs;
    found.push({ ms, heights: Number((await fetchStatus(rpc)).height - height) });
  }
  const heights = median(found.map((one) => one.heights));
  report({ figure: "from submission to visible", value: heights, unit: "blocks", compared: "≤ 4" });
  report({ figure: "the same", value: median(found.map(({ ms }) => ms)), unit: "ms" });
}

/** Each node's idle CPU use, in microseconds per millisecond. */
async function measureIdle({ nodes }: Local): Promise<readonly number[]> {
  const before = nodes.map(({ pid }) => cpuMicrosOf(pid));
  await sleep(idleMs);
  return nodes.map(({ pid }, index) => (cpuMicrosOf(pid) - (before[index] ?? 0)) / idleMs);
}

async function reportMany(
  report: Report,
  work: Network & { readonly clusters: number; readonly idle: readonly number[] },
): Promise<void> {
  const { local, buyer, data, clusters, idle } = work;
  const txs: Uint8Array[] = [];
  for (let index = 0; index < together; index++) {
    txs.push(await buyer.sign(namesOf(clusters), { key: `/bench/${clusters}/${index}` }));
  }
  const taking = data.slice(0, clusters);
  const shown = taking.map((each) => each.until(each.seen + together));
  const before = local.nodes.map(({ pid }) => cpuMicrosOf(pid));
  const startMs = performance.now();
  for (const tx of txs) await buyer.submit(tx);
  await Promise.all(shown);
  const ms = performance.now() - startMs;
  const used = local.nodes.map(({ pid }, index) => {
    const micros = cpuMicrosOf(pid) - (before[index] ?? 0) - (idle[index] ?? 0) * ms;
    return micros / together;
  });
  const name = `${clusters} clusters`;
  report({ figure: `${name}: visible`, value: (together * 1000) / ms, unit: "tx/s wall" });
  const sum = used.reduce((total, micros) => total + micros, 0);
  report({ figure: `${name}: CPU per transaction, all nodes`, value: sum, unit: "µs" });
  const part = median(used.slice(0, clusters));
  report({ figure: `${name}: a node that takes part`, value: part, unit: "µs" });
  const aside = median(used.slice(clusters));
  report({ figure: `${name}: a node that does not`, value: aside, unit: "µs" });
}
