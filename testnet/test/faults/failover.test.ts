/** One cluster of three machines that is the chain's only validator, as its operator sees it. */
import assert from "node:assert/strict";
import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { copyFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { after, before, describe, it } from "mocha";
import { defined } from "@pyralog/chain/base";
import {
  createValidatorKey,
  failoverPath,
  heightSigned,
  homePaths,
  jsonFromValidatorKey,
  type SignerStatus,
} from "@pyralog/node/config";
import { openDisk } from "@pyralog/node/io";
import { SignStore } from "@pyralog/node/validator/signer";
import { createRpc, fetchStatus } from "@pyralog/sdk/client";
import { loadNetworkFile, sendOrder, type NetworkFile, type NetworkNode } from "#processes";
import { loseSigners, signerAmong } from "#scenarios";
import { isLong } from "../../../chain/test/sized.ts";
import { aHome, removeHome, startLocalNetwork, type LocalNetwork } from "../e2e/a-local-network.ts";

const program = fileURLToPath(new URL("../../../node/bin/pyralogd.js", import.meta.url));

async function until(claim: string, isSo: () => boolean | Promise<boolean>): Promise<void> {
  const end = performance.now() + 90_000;
  while (!(await isSo())) {
    assert.ok(performance.now() < end, claim);
    await sleep(250);
  }
}

/** Whether all of these lines are among the node's metrics, without their labels. */
async function shows({ metrics }: NetworkNode, ...lines: readonly string[]): Promise<boolean> {
  const text = await fetch(metrics).then(
    (response) => response.text(),
    () => "",
  );
  return lines.every((line) => text.replaceAll(/\{.*\}/g, "").includes(`_${line}\n`));
}

async function chainGoesOn(node: NetworkNode): Promise<void> {
  const height = async (): Promise<bigint> => (await fetchStatus(createRpc(node.rpc))).height;
  const from = await height();
  await until("the chain goes on", async () => (await height()) > from + 1n);
}

describe("a cluster of three machines with failover", () => {
  let network: LocalNetwork;
  let file: NetworkFile;
  let nodes: readonly NetworkNode[] = [];
  let home = "";

  before(async () => {
    home = aHome();
    network = await startLocalNetwork({ home, clusters: 1, args: ["--nodes=3"] });
    file = defined(loadNetworkFile(home), "the network runs");
    nodes = file.clusters.flatMap((cluster) => cluster.nodes);
  });

  after(async () => {
    await network.stop();
    removeHome(home);
  });

  const node = (index: number): NetworkNode => defined(nodes[index], "there are three");

  function pyralogd(index: number, ...args: readonly string[]): SpawnSyncReturns<string> {
    const all = [program, "--home", node(index).home, ...args];
    return spawnSync(process.execPath, all, { encoding: "utf8" });
  }

  function validator(index: number, ...args: readonly string[]): string {
    const { status, stdout, stderr } = pyralogd(index, "validator", ...args);
    assert.equal(status, 0, stderr);
    return stdout;
  }

  function statusOf(index: number): SignerStatus {
    return JSON.parse(validator(index, "status", "--json"));
  }

  async function order(what: "kill" | "restart", indexes: readonly number[]): Promise<void> {
    for (const index of indexes) {
      await sendOrder(file.control, { order: what, node: node(index).name });
    }
  }

  async function allVote(): Promise<void> {
    for (const each of nodes) {
      await until("all vote", () => shows(each, "failover_voters_reachable 3"));
    }
    await chainGoesOn(node(0));
  }

  it("signs on when its signer is killed, paused or cut off, and nothing twice", async () => {
    const lost = await loseSigners(file, { rounds: 3, pauseMs: 200, say: () => undefined });
    assert.ok(lost.acknowledged > 0);
    for (const { name, home: own } of nodes) {
      await sendOrder(file.control, { order: "pause", node: name });
      await lost.signatures.seeDisk(own);
      await sendOrder(file.control, { order: "resume", node: name });
    }
    assert.ok(lost.signatures.count > 2 * Number(lost.heights));
    await allVote();
  });

  it("hands signing over to a member by its node id, and refuses a stranger", async () => {
    const signer = nodes.indexOf(await signerAmong(nodes));
    const next = (signer + 1) % nodes.length;
    const id = pyralogd(next, "show-node-id").stdout.trim();
    assert.match(validator(next, "handover", id), new RegExp(`^signer +${id}$`, "m"));
    await chainGoesOn(node(0));
    assert.match(pyralogd(0, "validator", "handover", "nobody").stderr, /nobody is not a/);
  });

  it("signs nothing after a lost majority, until the operator resumes it", async () => {
    await order("kill", [0, 1, 2]);
    const signed = nodes.map((each) => heightSigned(homePaths(each.home).signRecord));
    for (const index of [1, 2]) rmSync(join(homePaths(node(index).home).data, "sign-group"));
    await order("restart", [0, 1]);
    await until("it runs", () => shows(node(0), "failover_voters 3", "failover_has_leader 0"));
    assert.match(statusOf(0).reason ?? "", /no majority.*validator resume/);
    await order("kill", [0, 1]);
    const height = signed.reduce((one, other) => (other > one ? other : one));
    const flags = ["--height", String(height), "--confirm-stopped", "--chain-halted"];
    validator(signed.indexOf(height), "resume", ...flags);
    await order("restart", [0, 1, 2]);
    await allVote();
  });

  if (!isLong) return;

  /** As earlier versions made them: only the first machine has the key, and a sign record. */
  async function withoutFailover(): Promise<void> {
    await until("the first machine signs", async () => {
      if ((await signerAmong(nodes)) === node(0)) return true;
      const id = pyralogd(0, "show-node-id").stdout.trim();
      pyralogd(0, "validator", "handover", id);
      return false;
    });
    await chainGoesOn(node(0));
    await order("kill", [1, 2, 0]);
    for (const each of nodes) {
      const { data, signRecord, validatorKey } = homePaths(each.home);
      for (const path of [failoverPath(each.home), join(data, "sign-group")]) rmSync(path);
      if (each === node(0)) continue;
      for (const path of [signRecord, join(data, "sign-hold")]) rmSync(path, { force: true });
      await SignStore.create({ disk: await openDisk(data), path: "sign-record" });
      writeFileSync(validatorKey, jsonFromValidatorKey(createValidatorKey()));
    }
  }

  it("without failover, does not sign on a second machine that was given the key", async () => {
    await withoutFailover();
    copyFileSync(homePaths(node(0).home).validatorKey, homePaths(node(1).home).validatorKey);
    await order("restart", [0, 1]);
    await until("the first one runs", () => shows(node(0), "signer_active 1"));
    await until("the second one refuses", () => shows(node(1), "signer_held 1"));
    assert.match(statusOf(1).reason ?? "", /another machine uses it/);
    assert.equal(heightSigned(homePaths(node(1).home).signRecord), 0n);
    await chainGoesOn(node(0));
  });

  it("turns failover on in existing homes, one machine after the other", async () => {
    const key = homePaths(node(0).home).validatorKey;
    for (const index of [0, 1, 2]) {
      if (index < 2) await order("kill", [index]);
      validator(index, "failover", "enable", ...(index === 0 ? [] : ["--key", key]));
      await order("restart", [index]);
    }
    await allVote();
    await order("kill", [0]);
    await chainGoesOn(node(1));
  });
});
