/** What users of a state-synced node see, with real processes. */
import assert from "node:assert/strict";
import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { after, before, describe, it } from "mocha";
import { JsonNode } from "@pyralog/chain/types";
import { lastLogLine, logPath, NodeProcess } from "@pyralog/testnet/processes";
import { createRpc } from "@pyralog/sdk/client";
import { aHome, removeHome, startLocalNetwork, type LocalNetwork } from "../e2e/a-local-network.ts";
import { portOf } from "../e2e/port-of.ts";

const program = fileURLToPath(new URL("../../../node/bin/pyralogd.js", import.meta.url));
const port = portOf(80);
const listeners = ["rpc", "p2p", "ethereum", "cluster"].map((name) => `${name}.laddr`);
const settings = [...listeners, "cluster.peer_laddr"]
  .map((key, index) => `--${key}=tcp://127.0.0.1:${port + index}`)
  .concat("--instrumentation.prometheus=false");
const url = `http://127.0.0.1:${port}`;
const rpc = createRpc(url);
const ethereumUrl = `http://127.0.0.1:${port + 2}`;
const endpoint = `127.0.0.1:${port + 3}`;

async function syncInfo(node = rpc): Promise<JsonNode> {
  return new JsonNode(await node.call("status").catch(() => undefined)).get("sync_info");
}

/** As `HEIGHT:HASH`. */
async function latestBlock(node: typeof rpc): Promise<string> {
  const head = await syncInfo(node);
  return `${head.get("latest_block_height").text()}:${head.get("latest_block_hash").text()}`;
}

function printed({ status, stdout, stderr }: SpawnSyncReturns<string>): string {
  assert.equal(status, 0, stderr);
  return stdout;
}

/** Ethereum's parameters are a list. */
async function askEthereum(method: string, ...params: readonly unknown[]): Promise<JsonNode> {
  const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
  const headers = { "content-type": "application/json" };
  return new JsonNode(await (await fetch(ethereumUrl, { method: "POST", body, headers })).json());
}

describe("a node that joins by state sync", () => {
  const root = aHome();
  const home = join(root, "joiner");
  const node = new NodeProcess({ name: "joiner", home, settings: {}, exited: () => undefined });
  let network: LocalNetwork;
  let registration: readonly string[] = [];

  const pyralogd = (...args: readonly string[]): SpawnSyncReturns<string> =>
    spawnSync(process.execPath, [program, ...args, "--home", home], { encoding: "utf8" });
  const wallet = (...args: readonly string[]): string =>
    printed(network.pyralog(...args, "--yes", "--json"));

  async function until(isSo: () => Promise<boolean> | boolean): Promise<void> {
    for (const endMs = performance.now() + 90_000; !(await isSo()); await sleep(200)) {
      assert.ok(performance.now() < endMs, `${String(isSo)}: ${lastLogLine(logPath(home))}`);
    }
  }

  before(async () => {
    network = await startLocalNetwork({ home: join(root, "network"), clusters: 1 });
    wallet("tx", "send", "bob", "5pyr", "--from", "alice");
    const member = createRpc(network.rpc(0));
    await until(async () => (await syncInfo(member)).get("latest_block_height").int64() >= 10n);
    const trust = await latestBlock(member);
    const stake = ["--moniker", "c1", "--stake", "10pyr", "--from", "bob"];
    const said = printed(pyralogd("join", network.rpc(0), "--trust", trust, ...stake, ...settings));
    registration = said.trim().split("\n").at(-1)?.trim().split(/\s+/).slice(1) ?? [];
  });

  after(async () => {
    await node.stop(5_000);
    await network.stop();
    removeHome(root);
  });

  it("has the member as its discovery seed", () => {
    const peer = printed(pyralogd("config", "get", "p2p.persistent_peers")).trim();
    const seed = peer.replace(/\d+$/, (p2p) => String(Number(p2p) + 3));
    assert.equal(printed(pyralogd("config", "get", "federation.seeds")).trim(), seed);
  });

  it("ends with a wrong trusted hash, and says so", () => {
    const { status, stderr } = pyralogd("start", `--statesync.trust_hash=${"0".repeat(64)}`);
    assert.notEqual(status, 0);
    assert.match(stderr, /command line: statesync\.trust_hash: .* not the trusted one/);
  });

  it("shows its progress while it has no peer, and syncs after a kill -9", async () => {
    node.start({ settings: { "p2p.persistent_peers": "" } });
    await until(
      async () => (await syncInfo()).get("state_sync").get("phase").text() === "discovery",
    );
    assert.ok((await syncInfo()).get("catching_up").flag());
    await assert.rejects(rpc.call("block"), /in state sync/);
    assert.equal((await fetch(`${url}/readyz`)).status, 503);
    await node.kill();
    node.start();
    await until(async () => (await syncInfo()).get("latest_block_height").int64() > 12n);
    assert.ok((await syncInfo()).get("earliest_block_height").int64() > 3n);
    await assert.rejects(rpc.call("block", { height: "2" }), /not available, lowest height is/);
  });

  it("has the hashes of older blocks for contracts, and refuses older logs", async () => {
    // Returns BLOCKHASH(2).
    const call = { data: "0x60024060005260206000f3" };
    const hash = await askEthereum("eth_call", call, "latest");
    assert.match(hash.get("result").text(), /^0x(?!0{64})[\da-f]{64}$/);
    for (const refused of [
      await askEthereum("eth_getLogs", { fromBlock: "0x1" }),
      await askEthereum("eth_getBlockByNumber", "0x2", false),
    ]) {
      assert.match(refused.get("error").get("message").text(), /pruned history unavailable/);
    }
    assert.deepEqual((await askEthereum("eth_getLogs", {})).get("result").value, []);
  });

  it("proves a balance to the wallet, with a witness", async () => {
    const trust = await latestBlock(rpc);
    const read = ["account", "balance", "bob", "--node", url];
    const proved = wallet(...read, "--verify", "--trust", trust, "--witness", network.rpc(0));
    const { verified, ...answer } = JSON.parse(proved);
    assert.ok(verified.height > 10);
    assert.deepEqual(answer, JSON.parse(wallet(...read)));
    assert.equal(network.pyralog(...read, "--verify", "--trust", `9${trust}`).status, 7);
  });

  it("takes part in a cross-cluster transaction", async () => {
    wallet(...registration);
    wallet("cluster", "grant", "alice", "/order/", "--endpoint", endpoint);
    const { outcome } = JSON.parse(
      wallet("data", "across", "--from", "alice", "--at", "c1", "put /order/7 paid"),
    );
    assert.equal(outcome, "committed");
    const read = ["data", "get", "/order/7", "--endpoint", endpoint];
    await until(() => network.pyralog(...read).stdout.includes("paid"));
  });

  it("exports its state", async () => {
    await node.stop(5_000);
    assert.ok(Number(JSON.parse(printed(pyralogd("export"))).initial_height) > 12);
  });
});
