/** The homes that released versions wrote (`testnet/vectors/homes`), and nodes that join them. */
import assert from "node:assert/strict";
import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { defined } from "@pyralog/chain/base";
import { init, showNodeId } from "@pyralog/node/commands";
import { homePaths } from "@pyralog/node/config";
import {
  createRpc,
  fetchBalances,
  fetchStatus,
  findTx,
  textAt,
  type Rpc,
} from "@pyralog/sdk/client";
import { aHome, type LocalNetwork } from "../e2e/a-local-network.ts";
import { portOf } from "../e2e/port-of.ts";

export const pyralogd = fileURLToPath(new URL("../../../node/bin/pyralogd.js", import.meta.url));
export const joiningPort = portOf(200);

export function aReleasedHome(commit: "282f229" | "255dc5f" | "e2861080"): string {
  const archive = fileURLToPath(new URL(`../../vectors/homes/${commit}.tar.gz`, import.meta.url));
  const home = aHome();
  execFileSync("tar", ["xzf", archive, "-C", home, "--strip-components=1"]);
  return home;
}

/** The height that `npm start` reported for the upgrade. */
export function plannedHeight(network: LocalNetwork, name: string): bigint {
  const said = network.said.join("");
  const told = new RegExp(`the upgrade "${name}" begins at height (\\d+)`).exec(said);
  return BigInt(told?.[1] ?? assert.fail(said));
}

export async function blockHash(rpc: Rpc, height: bigint): Promise<string> {
  return textAt(await rpc.call("block", { height: `${height}` }), "block_id", "hash");
}

/** @throws where the node does not get there, or ends on the way. */
export async function reach(rpc: Rpc, height: bigint): Promise<void> {
  const end = performance.now() + 180_000;
  for (;;) {
    const status = await fetchStatus(rpc).catch(() => undefined);
    if ((status?.height ?? 0n) >= height) return;
    assert.ok(performance.now() < end, `it did not reach height ${height}`);
    await sleep(200);
  }
}

/** As an operator elsewhere starts a node who was given another one's files. */
export async function joinNetwork(
  network: LocalNetwork,
  options: { readonly home: string; readonly port: number; readonly hasUpgrades?: boolean },
): Promise<ChildProcess> {
  const { home, port, hasUpgrades = true } = options;
  const known = defined(network.ready.clusters[0]?.nodes[0], "it has a node");
  await init({ home, moniker: "joining", genesis: homePaths(known.home).genesis });
  if (!hasUpgrades) rmSync(homePaths(home).upgrades);
  const peer = `${await showNodeId(known.home)}@127.0.0.1:${known.p2p}`;
  const flags = [
    `--home=${home}`,
    `--p2p.laddr=tcp://127.0.0.1:${port}`,
    `--rpc.laddr=tcp://127.0.0.1:${port + 1}`,
    `--instrumentation.prometheus_listen_addr=tcp://127.0.0.1:${port + 4}`,
    `--ethereum.laddr=tcp://127.0.0.1:${port + 7}`,
    `--p2p.persistent_peers=${peer}`,
  ];
  return spawn(process.execPath, [pyralogd, "start", ...flags], {
    stdio: ["ignore", "pipe", "inherit"],
  });
}

/**
 * Starts a node without data, and compares its blocks with the network's up to two past the last
 * upgrade. A node accepts a block only if its app hash equals the node's own.
 */
export async function assertSyncsFromGenesis(network: LocalNetwork): Promise<void> {
  const child = await joinNetwork(network, { home: `${network.home}/joined`, port: joiningPort });
  child.stdout?.resume();
  try {
    const rpc = createRpc(network.rpc(0));
    const joined = createRpc(`http://127.0.0.1:${joiningPort + 1}`);
    const last = plannedHeight(network, "recovery") + 2n;
    await Promise.all([reach(rpc, last), reach(joined, last)]);
    for (let height = 1n; height <= last; height++) {
      assert.equal(await blockHash(joined, height), await blockHash(rpc, height));
    }
  } finally {
    child.kill("SIGKILL");
  }
}

const balances = {
  bob: ["pyr194rn5fudcpxta0n0xhj54tdxfqxs6f7lnzufcq", 999_999_249_956_553_000_000_000n],
  carol: ["pyr1vumplrtawq5qeksf0xal2y8puelgs0m647af7m", 1_000_002_250_000_000_000_000_000n],
} as const;
const payments = [
  ["8101F12EF9F6B8A35F2656D4669E283FEB763987CFE44A9977A8E49B768BA745", 6n],
  ["7DEA064AB1CB8EE706042F3D2904697206CBED1C346E14D8524E9256B742FD0C", 9n],
] as const;
/** How the hashes of its blocks begin, from height 1 on. */
const blockHashes = [
  "47FDCAA3 B948011C 5A9E9B67 C634DEF9 5061A6EC 8510C758 BF601F82 C7C242C5",
  "869967A1 C17C08DD F5C0A302 E22159FB B06B6074 998E042A F5488B95 B7290793",
  "248BC8FE A16E2CF0 E481BF07 C9B6FFB5 CEE02A2B FB9E6C34",
]
  .join(" ")
  .split(" ");

/** On every node of 282f229's home: balances, payments and all of the old blocks. */
export async function assertHoldsFirstRelease(network: LocalNetwork): Promise<void> {
  for (const node of [0, 1, 2, 3]) {
    const rpc = createRpc(network.rpc(node));
    for (const [address, amount] of Object.values(balances)) {
      assert.deepEqual(await fetchBalances(rpc, address), [{ denom: "apyr", amount }]);
    }
    for (const [hash, height] of payments) assert.equal((await findTx(rpc, hash))?.height, height);
    const blocks = blockHashes.map((_, at) => rpc.call("block", { height: String(at + 1) }));
    const hashes = (await Promise.all(blocks)).map((block) => textAt(block, "block_id", "hash"));
    assert.deepEqual(
      hashes.map((hash) => hash.slice(0, 8)),
      blockHashes,
    );
    assert.ok((await fetchStatus(rpc)).height > blockHashes.length, "it goes on");
  }
}
