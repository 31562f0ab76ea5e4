/** Exports a network's state and starts a new network from it. */
import assert from "node:assert/strict";
import { spawn, spawnSync, type ChildProcess, type SpawnSyncReturns } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { after, before, describe, it } from "mocha";
import { checkGenesis } from "@pyralog/node/validator/app";
import { exportState, init, validateGenesis } from "@pyralog/node/commands";
import { homePaths, loadNode } from "@pyralog/node/config";
import { createRpc, fetchBalances, fetchStatus, type Coin } from "@pyralog/sdk/client";
import { aHome, removeHome, startLocalNetwork, type LocalNetwork } from "./a-local-network.ts";
import { portOf } from "./port-of.ts";

const bin = fileURLToPath(new URL("../../../node/bin/pyralogd.js", import.meta.url));
const basePort = portOf(0);
const listening = [
  `--p2p.laddr=tcp://127.0.0.1:${basePort}`,
  `--rpc.laddr=tcp://127.0.0.1:${basePort + 1}`,
  `--instrumentation.prometheus_listen_addr=tcp://127.0.0.1:${basePort + 4}`,
  `--ethereum.laddr=tcp://127.0.0.1:${basePort + 7}`,
];

function pyralogd(...args: readonly string[]): SpawnSyncReturns<string> {
  return spawnSync(process.execPath, [bin, ...args], { encoding: "utf8" });
}

describe("pyralogd export", () => {
  let home = "";
  let old = "";
  let genesis = "";
  let network: LocalNetwork | undefined;
  let next: ChildProcess | undefined;
  let addresses: readonly string[] = [];
  let balances: readonly (readonly Coin[])[] = [];

  const balancesAt = (url: string): Promise<readonly (readonly Coin[])[]> =>
    Promise.all(addresses.map((address) => fetchBalances(createRpc(url), address)));

  before(async () => {
    home = aHome();
    old = join(home, "c0n0");
    genesis = join(home, "exported.json");
    const args = [`--base-port=${basePort}`];
    network = await startLocalNetwork({ home, clusters: 1, args });
    addresses = network.ready.accounts.map(({ address }) => address);
    for (const to of ["bob", "carol"]) {
      const sent = network.pyralog("tx", "send", to, "1.5pyr", "--from", "alice", "--yes");
      assert.equal(sent.status, 0, sent.stderr);
    }
    balances = await balancesAt(network.rpc(0));
    await assert.rejects(exportState({ home: old, output: genesis }), {
      code: "HOME_IN_USE",
      message: /^--home = .*: another process has its data open; stop that node first/,
    });
    await network.stop();
    network = undefined;
  });

  after(async () => {
    await network?.stop();
    if (next?.exitCode === null && next.kill("SIGTERM")) await once(next, "exit");
    removeHome(home);
  });

  it("HEIGHT_UNKNOWN: says which heights there are, and makes no file", async () => {
    await assert.rejects(exportState({ home: old, height: "999999", output: genesis }), {
      code: "HEIGHT_UNKNOWN",
      message: /^--height 999999: is no height here; write \d+ to \d+, or leave it out/,
    });
    assert.equal(existsSync(genesis), false);
  });

  it("writes a genesis with which a new network begins, and everybody has what they had", async () => {
    const exported = pyralogd("export", "--home", old, "--output", genesis);
    assert.equal(exported.status, 0, exported.stderr);
    assert.match(await validateGenesis({ home: old, file: genesis }), /a chain can begin with it$/);
    const renamed = readFileSync(genesis, "utf8").replace(
      /"chain_id": ".*"/,
      '"chain_id": "next-1"',
    );
    writeFileSync(genesis, renamed);
    const own = join(home, "next");
    await init({ home: own, moniker: "next", genesis });
    copyFileSync(homePaths(old).validatorKey, homePaths(own).validatorKey);
    next = spawn(process.execPath, [bin, "start", "--home", own, ...listening], {
      stdio: "ignore",
    });
    const url = `http://127.0.0.1:${basePort + 1}`;
    const { initialHeight } = loadNode({ home: own, checkGenesis }).genesis;
    for (let height = 0n; height <= initialHeight; await sleep(100)) {
      assert.equal(next.exitCode, null, "it still runs");
      height = await fetchStatus(createRpc(url)).then(
        (status) => status.height,
        () => 0n,
      );
    }
    assert.deepEqual(await balancesAt(url), balances);
  });

  it("OUTPUT_UNUSABLE: never writes over a file, nor where there is no directory", async () => {
    const written = readFileSync(genesis);
    for (const output of [genesis, join(home, "nowhere", "genesis.json")]) {
      await assert.rejects(exportState({ home: old, output }), { code: "OUTPUT_UNUSABLE" });
    }
    assert.deepEqual(readFileSync(genesis), written);
  });
});
