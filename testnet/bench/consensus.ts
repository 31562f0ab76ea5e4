/**
 * Time to finality, messages and CPU per block of each consensus engine, on 4 real nodes and 31
 * simulated ones. `--engines=raft,pbft` chooses; `--small` simulates 7 nodes.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { defined } from "@pyralog/chain/base";
import { engineNames, type EngineName } from "@pyralog/chain/consensus";
import { JsonNode } from "@pyralog/chain/types";
import { createRpc, fetchStatus, type Rpc } from "@pyralog/sdk/client";
import { measureEngine, type EngineCost } from "#simulator";
import type { Figure } from "./measure.ts";
import { startLocal, type Local } from "./network/local.ts";
import { createSenders, genesisPatch } from "./network/senders.ts";
import { signSendsFor } from "./network/sign-sends-for.ts";
import { cpuMicrosOf } from "./network/usage.ts";

const simulatedNodes = process.argv.includes("--small") ? 7 : 31;
const chosen = process.argv.find((word) => word.startsWith("--engines="))?.split(/[=,]/);
const payments = 9;
/** Not a divisor of the block interval, so that payments arrive at every phase of it. */
const sendEveryMs = 370;
const pollMs = 50;
const waitMsMax = 60_000;

export async function run(report: (figure: Figure) => void): Promise<void> {
  for (const engine of engineNames.filter((name) => chosen?.includes(name) ?? true)) {
    const show = (where: string, cost: EngineCost): void => {
      const name = `${engine}, ${where}:`;
      report({ figure: `${name} time to finality`, value: cost.finalityMs, unit: "ms, median" });
      report({
        figure: `${name} messages per block`,
        value: cost.messagesPerBlock,
        unit: "in all",
      });
      report({ figure: `${name} CPU per block`, value: cost.cpuMsPerBlock, unit: "ms in all" });
    };
    show("4 real nodes", await measureReal(engine));
    const simulated = await measureEngine({ engine, nodes: simulatedNodes, blocks: 3, cpuMs });
    show(`${simulatedNodes} simulated nodes`, simulated);
  }
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

async function measureReal(engine: EngineName): Promise<EngineCost> {
  const senders = createSenders(payments);
  const shape = { basePort: 31_656, clusters: 4, nodes: 1, flags: [`--consensus=${engine}`] };
  const local = await startLocal(genesisPatch(senders), shape);
  try {
    const rpc = createRpc(defined(local.nodes[0], "there is a node").rpc);
    const txs = await signSendsFor(local, { senders, rounds: 1 });
    const before = await countersOf(local, rpc);
    const waits = await Promise.all(
      txs.map((tx, index) => sleep(index * sendEveryMs).then(() => finalityMsOf(rpc, tx))),
    );
    const after = await countersOf(local, rpc);
    const blocks = after.height - before.height;
    return {
      finalityMs: defined(waits.toSorted((a, b) => a - b)[payments >> 1], "there are payments"),
      messagesPerBlock: (after.messages - before.messages) / blocks,
      cpuMsPerBlock: (after.cpuMs - before.cpuMs) / blocks,
    };
  } finally {
    await local.stop();
  }
}

async function finalityMsOf(rpc: Rpc, tx: string): Promise<number> {
  const startMs = performance.now();
  const answer = new JsonNode(await rpc.call("broadcast_tx_sync", { tx }));
  const hash = Buffer.from(answer.get("hash").hex()).toString("base64");
  for (; performance.now() - startMs < waitMsMax; await sleep(pollMs)) {
    const found = await rpc.call("tx", { hash }).catch(() => undefined);
    if (found !== undefined) return performance.now() - startMs;
  }
  throw new Error(`a payment was not final after ${waitMsMax} ms: ${answer.get("log").text()}`);
}

async function countersOf(
  { nodes }: Local,
  rpc: Rpc,
): Promise<{ height: number; messages: number; cpuMs: number }> {
  let [messages, micros] = [0, 0];
  for (const { metrics, pid } of nodes) {
    const text = await (await fetch(metrics)).text();
    for (const [, count] of text.matchAll(/^\w*p2p_messages_sent_total\S* (\d+)$/gm)) {
      messages += Number(count);
    }
    micros += cpuMicrosOf(pid);
  }
  return { height: Number((await fetchStatus(rpc)).height), messages, cpuMs: micros / 1_000 };
}
