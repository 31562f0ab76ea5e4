/**
 * Repeatedly kills, pauses or isolates the leader of a three-member cluster under load. Measures
 * the write outage, and checks that every acknowledged write exists exactly once.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { bytesFromText, defined, textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { dataMethods, DataNode } from "@pyralog/sdk/data";
import { sendOrder, type NetworkFile, type NetworkNode, type Order } from "#processes";
import { Load } from "./record-load.ts";
import { ScenarioError } from "./scenario-error.ts";

const backMsMax = 60_000;

interface Fault {
  readonly name: string;
  readonly begin: Order;
  readonly end: Order;
}

const faults: readonly Fault[] = [
  { name: "killed", begin: "kill", end: "restart" },
  { name: "paused", begin: "pause", end: "resume" },
  { name: "cut off", begin: "partition", end: "heal" },
];

export interface LeadersLost {
  /**
   * Write outage per fault: from its injection to the first later write that a new leader accepts.
   */
  readonly gapsMs: readonly number[];
  readonly acknowledged: number;
}

/** @throws ScenarioError `DATA_LOST` when a write is missing or counted twice. */
export async function loseLeaders(
  network: NetworkFile,
  { rounds, say }: { readonly rounds: number; readonly say: (line: string) => void },
): Promise<LeadersLost> {
  const nodes = defined(network.clusters[0], "there is a cluster").nodes;
  const load = new Load(nodes);
  const gapsMs: number[] = [];
  try {
    for (let round = 0; round < rounds; round++) {
      const fault = defined(faults[round % faults.length], "there are faults");
      const { leader, term } = await leaderOf(nodes);
      const orderedMs = performance.now();
      await order(network, { order: fault.begin, leader });
      const gapMs = await load.goesOn({ orderedMs, confirmedMs: performance.now(), term });
      gapsMs.push(gapMs);
      say(`${leader.name}, the leader, was ${fault.name}: writes went on after ${gapMs} ms`);
      await order(network, { order: fault.end, leader });
      await Promise.all(nodes.map(answers));
    }
  } finally {
    await load.stop();
  }
  await checkRecords(nodes, load.acknowledged);
  return { gapsMs, acknowledged: load.acknowledged.size };
}

function order(
  { control, clusters }: NetworkFile,
  { order: what, leader }: { readonly order: Order; readonly leader: NetworkNode },
): Promise<string> {
  const others = (clusters[0]?.nodes ?? []).filter(({ name }) => name !== leader.name);
  if (what === "heal") return sendOrder(control, { order: what, node: "" });
  if (what !== "partition") return sendOrder(control, { order: what, node: leader.name });
  const sides = [[leader.name], others.map(({ name }) => name)];
  return sendOrder(control, { order: what, node: "", sides });
}

async function leaderOf(
  nodes: readonly NetworkNode[],
): Promise<{ readonly leader: NetworkNode; readonly term: bigint }> {
  const end = performance.now() + backMsMax;
  while (performance.now() < end) {
    for (const node of nodes) {
      const status = await ask(node, (data) => data.call(dataMethods.status, {}));
      if (status !== undefined && status.leader === status.header?.memberId) {
        return { leader: node, term: status.raftTerm };
      }
    }
    await sleep(100);
  }
  throw new ScenarioError({ code: "TOO_SLOW", message: "nobody leads the cluster" });
}

/** Resolves once the node serves linearizable reads again. */
async function answers(node: NetworkNode): Promise<void> {
  const end = performance.now() + backMsMax;
  const request = { ...etcd.rangeRequestWire.empty(), key: Uint8Array.of(1) };
  while ((await ask(node, (data) => data.call(dataMethods.range, request))) === undefined) {
    if (performance.now() < end) continue;
    throw new ScenarioError({ code: "TOO_SLOW", message: `${node.name} does not come back` });
  }
}

/** Returns undefined if the node does not respond. */
async function ask<Value>(
  node: NetworkNode,
  question: (data: DataNode) => Promise<Value>,
): Promise<Value | undefined> {
  const data = new DataNode(node.etcd);
  try {
    return await question(data);
  } catch {
    await sleep(100);
    return undefined;
  } finally {
    data.close();
  }
}

async function checkRecords(
  nodes: readonly NetworkNode[],
  acknowledged: ReadonlySet<string>,
): Promise<void> {
  const range = { key: bytesFromText(Load.prefix), rangeEnd: bytesFromText(`${Load.prefix}~`) };
  const request = { ...etcd.rangeRequestWire.empty(), ...range };
  for (const node of nodes) {
    const found = await ask(node, (data) => data.call(dataMethods.range, request));
    const versions = new Map(found?.kvs.map(({ key, version }) => [textFromBytes(key), version]));
    const lost = [...acknowledged].filter((key) => versions.get(key) !== 1n);
    if (lost.length === 0) continue;
    throw new ScenarioError({
      code: "DATA_LOST",
      message: `${node.name} lacks ${lost.length} acknowledged writes, or has them twice`,
    });
  }
}
