/**
 * The cost of plain writes on a cluster with prepared cross-cluster transactions, against one with
 * none. The first keeps its locks throughout, because another participant is frozen.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { createRpc, fetchAcross } from "@pyralog/sdk/client";
import { Client } from "../cluster/client.ts";
import { puts } from "../cluster/loads.ts";
import { measureCpu, type Side } from "../cluster/side.ts";
import { median, type Figure } from "../measure.ts";
import type { Local } from "../network/local.ts";
import type { Buyer } from "./buyer.ts";

const rounds = 5;
/** Operations to warm up the JIT compiler. */
const warmOperations = 4_000;
const waitMsMax = 60_000;

interface Work {
  readonly local: Local;
  readonly buyer: Buyer;
  /** Indexes of the clusters, and how many keys the busy one has locked. */
  readonly busy: number;
  readonly idle: number;
  readonly frozen: number;
  readonly keys: number;
}

export async function reportOrdinaryWrites(
  report: (figure: Figure) => void,
  work: Work,
): Promise<void> {
  const { local, keys } = work;
  const pid = local.nodes[work.frozen]?.pid;
  if (pid === undefined) throw new Error("no such cluster");
  const sides = [work.busy, work.idle].map((index) => sideOf(local, index));
  process.kill(pid, "SIGSTOP");
  try {
    for (const { client } of sides) await puts.run(client, warmOperations);
    await hold(work);
    const [holding = 0, free = 0] = await measure(sides);
    const compared = `${holding.toFixed(0)} µs, ${free.toFixed(0)} µs where none is`;
    const figure = `plain put while ${keys} keys are held`;
    report({ figure, value: holding / free, unit: "× CPU", compared });
  } finally {
    process.kill(pid, "SIGCONT");
    for (const { client } of sides) client.close();
  }
}

function sideOf(local: Local, index: number): Side {
  const node = local.nodes[index];
  if (node === undefined) throw new Error("no such cluster");
  const client = new Client([`http://${node.etcd}`]);
  return { pids: [node.pid], client, stop: () => Promise.resolve() };
}

/** Resolves once the chain has the cluster's commit vote for every transaction. */
async function hold({ local, buyer, busy, frozen, keys }: Work): Promise<void> {
  for (let index = 0; index < keys; index++) {
    await buyer.submit(
      await buyer.sign([`c${busy}`, `c${frozen}`], { key: `/bench/held/${index}` }),
    );
  }
  const rpc = createRpc(local.nodes[busy]?.rpc ?? "");
  const end = performance.now() + waitMsMax;
  for (let id = buyer.submitted - keys + 1; id <= buyer.submitted;) {
    const found = await fetchAcross(rpc, BigInt(id)).catch(() => undefined);
    if (found?.clusters.some(({ answer }) => answer === 1) === true) id++;
    else if (performance.now() > end) throw new Error(`no answer to transaction ${id}`);
    else await sleep(100);
  }
}

/** Medians over alternating rounds. */
async function measure(sides: readonly Side[]): Promise<readonly number[]> {
  const measured = sides.map((side) => ({ side, found: new Array<number>() }));
  for (let round = 0; round < rounds; round++) {
    for (const { side, found } of measured) found.push(await measureCpu(side, puts));
  }
  return measured.map(({ found }) => median(found));
}
