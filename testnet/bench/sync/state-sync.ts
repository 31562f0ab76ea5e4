/** A new node state-syncs from a sole validator, which takes a snapshot on request. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { JsonNode } from "@pyralog/chain/types";
import {
  createHome,
  createNodeKey,
  createValidatorKey,
  homePaths,
  type Overrides,
} from "@pyralog/node/config";
import { createRpc, fetchStatus } from "@pyralog/sdk/client";
import type { Figure } from "../measure.ts";
import { cpuMicrosOf, diskBytesOf } from "../network/usage.ts";
import { createAccounts } from "../queries/accounts.ts";
import { generate } from "../queries/generate.ts";
import { startNode, type NodeProcess } from "../queries/node-process.ts";

type Report = (figure: Figure) => void;

const [serverPort, joinerPort] = [31_956, 31_966];
/** Few enough that the snapshot is above the generated blocks, which no node can execute. */
const versions = 4;

function settingsAt(port: number): Overrides {
  return {
    "rpc.laddr": `tcp://127.0.0.1:${port}`,
    "p2p.laddr": `tcp://127.0.0.1:${port + 1}`,
    "instrumentation.prometheus": false,
    "cluster.laddr": "",
    "ethereum.laddr": "",
    "consensus.timeout_commit": "300ms",
    "state.versions": versions,
  };
}

/** Resolves with the seconds from the new node's start until it runs. */
export async function measureStateSync(
  report: Report,
  { folder, accounts }: { readonly folder: string; readonly accounts: number },
): Promise<number> {
  const home = join(folder, `server-${accounts}`);
  const made = createAccounts({ senders: 10, all: accounts });
  await generate({ home, settings: settingsAt(serverPort), accounts: made, txs: 0 });
  const server = await startNode(home);
  try {
    const joinerHome = join(folder, `joiner-${accounts}`);
    await createHome({
      home: joinerHome,
      nodeKey: createNodeKey(),
      validatorKey: createValidatorKey(),
      genesis: readFileSync(homePaths(home).genesis, "utf8"),
      settings: { ...settingsAt(joinerPort), ...(await joinSettings(server)) },
    });
    const before = cpuMicrosOf(server.pid);
    const joiner = await startNode(joinerHome);
    const servedSeconds = (cpuMicrosOf(server.pid) - before) / 1e6;
    try {
      await follow(joiner, server);
    } finally {
      await joiner.stop();
    }
    const figure = `state sync of ${accounts} accounts`;
    const mib = diskBytesOf(join(homePaths(home).data, "snapshots")) / 2 ** 20;
    report({ figure, value: joiner.startSeconds, unit: "s wall" });
    report({ figure: `${figure}, new node`, value: joiner.startCpuSeconds, unit: "s CPU" });
    report({ figure: `${figure}, server`, value: servedSeconds, unit: "s CPU" });
    report({ figure: `${figure}, snapshot`, value: mib, unit: "MiB" });
    return joiner.startSeconds;
  } finally {
    await server.stop();
  }
}

async function joinSettings(server: NodeProcess): Promise<Overrides> {
  const rpc = createRpc(server.rpc);
  await reach(server, (await fetchStatus(rpc)).height + BigInt(versions));
  const status = new JsonNode(await rpc.call("status"));
  const peer = status.get("node_info").get("other").get("peer_id").text();
  return {
    "p2p.persistent_peers": `${peer}@127.0.0.1:${serverPort + 1}`,
    "statesync.enable": true,
    "statesync.rpc_servers": server.rpc,
    "statesync.trust_height": Number(status.get("sync_info").get("latest_block_height").int64()),
    "statesync.trust_hash": status.get("sync_info").get("latest_block_hash").text(),
  };
}

/** Verifies the restored state by waiting for later blocks to apply to it. */
async function follow(joiner: NodeProcess, server: NodeProcess): Promise<void> {
  await reach(joiner, (await fetchStatus(createRpc(server.rpc))).height);
}

async function reach(node: NodeProcess, height: bigint): Promise<void> {
  while ((await fetchStatus(createRpc(node.rpc))).height < height) await sleep(100);
}
