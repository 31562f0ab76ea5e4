/** Crashes, state sync and replay on the shared network, after its own suite has used it. */
import assert from "node:assert/strict";
import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { after, before, describe, it } from "mocha";
import { callRpc } from "@pyralog/node/io";
import { CometRpc } from "@pyralog/node/validator/cometbft";
import { createRpc, fetchStatus } from "@pyralog/sdk/client";
import { findCometbft, loadNetworkFile, observeNodes, type NetworkNode } from "#processes";
import { isLong } from "../../../../chain/test/sized.ts";
import { gone, processesOf, type LocalNetwork } from "../../e2e/a-local-network.ts";
import { sharedNetwork } from "../../network/shared-network.ts";
import { replay } from "./replay.ts";

const pyralogd = fileURLToPath(new URL("../../../../node/bin/pyralogd.js", import.meta.url));

async function until(holds: () => boolean | Promise<boolean>): Promise<void> {
  const end = performance.now() + 150_000;
  while (!(await holds())) {
    assert.ok(performance.now() < end, `never came true: ${String(holds)}`);
    await sleep(250);
  }
}

async function heightAt(rpc: string): Promise<bigint> {
  const [view] = await observeNodes([{ name: "", rpc }], { timeoutMs: 10_000 });
  return view?.height ?? 0n;
}

describe("the chain on CometBFT", function () {
  this.timeout(600_000);
  let network: LocalNetwork;
  const children: ChildProcess[] = [];

  before(async () => {
    network = await sharedNetwork();
  });

  after(() => {
    for (const child of children) child.kill("SIGKILL");
  });

  const nodeAt = (index: number): NetworkNode =>
    loadNetworkFile(network.home)?.clusters[index]?.nodes[0] ?? assert.fail("no such node");

  function pyralog(...args: readonly string[]): string {
    const { status, stdout, stderr } = network.pyralog(...args, "--json");
    assert.equal(status, 0, stderr);
    return stdout;
  }

  /** Restarts a process, and has its node take a payment and agree with the others. */
  async function assertRecovers(index: number, name: string): Promise<void> {
    assert.equal(network.testnet("restart", name).status, 0);
    const target = (await heightAt(network.rpc(0))) + 1n;
    await until(async () => {
      const [view] = await observeNodes([nodeAt(index)], { timeoutMs: 10_000 });
      return (view?.height ?? 0n) > target && view?.catchingUp === false;
    });
    pyralog("tx", "send", "bob", "1pyr", "--from", "alice", "--yes", "--node", network.rpc(index));
  }

  it("answers the sequencer's methods through CometBFT's RPC", async () => {
    const status = await createRpc(network.rpc(0), { timeoutMs: 60_000 }).call("rollup_status");
    assert.match(JSON.stringify(status), new RegExp(`"chain_id":"${network.ready.chainId}"`));
    await assert.rejects(createRpc(network.rpc(1)).call("rollup_status"), /NOT_A_SEQUENCER/);
  });

  it("serves a transaction and its block over REST, and the RPC through the explorer", async () => {
    const { rest, explorer } = nodeAt(1);
    const sent: { hash: string; height: number } = JSON.parse(
      pyralog("tx", "send", "bob", "1pyr", "--from", "alice", "--yes"),
    );
    const byHeight = `/cosmos/base/tendermint/v1beta1/blocks/${sent.height}`;
    await until(async () => (await fetch(`${rest}${byHeight}`)).ok);
    for (const [path, expected] of [
      [`/cosmos/tx/v1beta1/txs/${sent.hash}`, sent.hash],
      [`/cosmos/tx/v1beta1/txs?query=tx.height=${sent.height}`, sent.hash],
      [byHeight, network.ready.chainId],
      ["/cosmos/base/tendermint/v1beta1/validatorsets/latest", "voting_power"],
    ] as const) {
      const text = await (await fetch(`${rest}${path}`)).text();
      assert.ok(text.includes(expected), `${path}: ${text}`);
    }
    const status = await fetchStatus(createRpc(`${explorer}/rpc`));
    assert.ok(status.dev && status.height >= sent.height);
  });

  if (isLong) {
    it("settles a rollup deposit and a payment", () => {
      pyralog("rollup", "deposit", "10pyr", "--from", "alice", "--yes");
      pyralog("rollup", "send", "bob", "3pyr", "--from", "alice", "--yes");
      assert.match(pyralog("rollup", "balance", "--from", "bob"), /"3000000000000000000"/);
    });
  }

  it("refuses what only the embedded engine can do, by name", () => {
    const refusals = [
      network.testnet("lag", "c0n0", "200ms"),
      network.pyralogd(0, "validator", "status"),
      network.pyralogd(0, "backup", join(network.home, "backup")),
    ];
    for (const { status, stderr } of refusals) {
      assert.notEqual(status, 0);
      assert.match(stderr, /cometbft/i);
    }
  });

  it("recovers from kill -9 of CometBFT, while the application runs on", async () => {
    const { pid, programs } = nodeAt(2);
    process.kill(programs?.["cometbft"] ?? assert.fail("no CometBFT"), "SIGKILL");
    await until(() => nodeAt(2).programs?.["cometbft"] === undefined);
    await assertRecovers(2, "c2n0.cometbft");
    assert.equal(nodeAt(2).pid, pid);
  });

  it("recovers from kill -9 of the application, which ends its CometBFT too", async () => {
    process.kill(nodeAt(3).pid ?? assert.fail("no node"), "SIGKILL");
    await until(() => nodeAt(3).pid === null && nodeAt(3).programs?.["cometbft"] === undefined);
    await assertRecovers(3, "c3n0");
  });

  if (isLong) {
    it("lets a node that is set up as the guide says join by CometBFT's state sync", async () => {
      const first = nodeAt(0);
      const home = join(network.home, "joiner");
      const port = first.p2p + 100;
      const run = (...args: readonly string[]): string => {
        const ran = spawnSync(process.execPath, [pyralogd, ...args, "--home", home]);
        assert.equal(ran.status, 0, String(ran.stderr));
        return String(ran.stdout);
      };
      const settings = {
        "chain.engine": "cometbft",
        "chain.abci_laddr": `tcp://127.0.0.1:${port + 2}`,
        "rpc.laddr": `tcp://127.0.0.1:${port + 1}`,
        "p2p.laddr": `tcp://127.0.0.1:${port}`,
        "p2p.persistent_peers": `${first.federation?.split("@")[0]}@127.0.0.1:${first.p2p}`,
        "instrumentation.prometheus": "false",
        ...Object.fromEntries(
          ["cluster", "ethereum", "explorer", "federation", "grpc", "rest"].map((name) => [
            `${name}.laddr`,
            "",
          ]),
        ),
      };
      const flags = Object.entries(settings).map(([key, value]) => `--${key}=${value}`);
      run("init", "--genesis", join(first.home, "config/genesis.json"), ...flags);
      const made: { home: string } = JSON.parse(run("cometbft", "configure", "--json"));
      const trusted = await new CometRpc((call) => callRpc(first.rpc, call)).meta(2n);
      const hash = Buffer.from(trusted?.blockId.hash ?? []).toString("hex");
      appendFileSync(
        join(made.home, "config/config.toml"),
        `[statesync]\nenable = true\nrpc_servers = "${first.rpc},${network.rpc(1)}"\n` +
          `trust_height = 2\ntrust_hash = "${hash}"\ndiscovery_time = "5s"\n`,
      );
      const node = spawn(process.execPath, [pyralogd, "start", "--home", home]);
      let log = "";
      node.stdout.on("data", (text: Buffer) => (log += String(text)));
      children.push(
        node,
        spawn(findCometbft() ?? "", ["start", "--home", made.home], { stdio: "ignore" }),
      );
      const url = `http://127.0.0.1:${port + 1}`;
      await until(() => log.includes("block committed") || node.exitCode !== null);
      assert.match(log, /state sync: done/);
      const target = await heightAt(first.rpc);
      await until(async () => (await heightAt(url)) >= target);
      const balance = ["account", "balance", "bob"];
      assert.equal(pyralog(...balance, "--node", url), pyralog(...balance));
      node.kill("SIGTERM");
      assert.deepEqual(await once(node, "exit"), [0, null]);
      await gone(home);
    });
  }

  it("certifies a checkpoint with BLS signatures", async () => {
    const rpc = createRpc(network.rpc(0));
    await until(() => rpc.call("finality_certificate").then(Boolean, () => false));
    assert.match(pyralog("proof", "finality"), /"height"/);
  });

  it("has the app hashes that its blocks give when they are replayed in process", async () => {
    const url = network.rpc(0);
    const genesis = readFileSync(join(nodeAt(0).home, "config/genesis.json"), "utf8");
    const txs = await replay({ url, genesis, height: await heightAt(url) });
    assert.ok(txs >= 2, `${txs} transactions were replayed`);
  });

  it("leaves no CometBFT behind when its supervisor is killed", async () => {
    assert.equal(processesOf(network.home).filter((line) => line.includes("/cometbft ")).length, 4);
    process.kill(loadNetworkFile(network.home)?.pid ?? assert.fail("stopped"), "SIGKILL");
    await gone(network.home);
  });
});
