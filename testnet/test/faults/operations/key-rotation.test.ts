/** A cluster of three machines, the chain's only validator, rotates its key as the guide says. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { after, before, describe, it } from "mocha";
import { defined } from "@pyralog/chain/base";
import { JsonNode } from "@pyralog/chain/types";
import { homePaths } from "@pyralog/node/config";
import { createRpc, fetchStatus } from "@pyralog/sdk/client";
import { loadNetworkFile, sendOrder, type NetworkNode } from "#processes";
import { signerAmong } from "#scenarios";
import {
  aHome,
  removeHome,
  startLocalNetwork,
  type LocalNetwork,
} from "../../e2e/a-local-network.ts";

const program = fileURLToPath(new URL("../../../../node/bin/pyralogd.js", import.meta.url));

async function until(claim: string, isSo: () => boolean | Promise<boolean>): Promise<void> {
  const end = performance.now() + 90_000;
  while (!(await isSo())) {
    assert.ok(performance.now() < end, claim);
    await sleep(250);
  }
}

async function chainGoesOn({ rpc }: NetworkNode): Promise<void> {
  const height = async (): Promise<bigint> => (await fetchStatus(createRpc(rpc))).height;
  const from = await height();
  await until("the chain goes on", async () => (await height()) > from + 1n);
}

function rotate({ home }: NetworkNode, ...args: readonly string[]) {
  const all = [program, "--home", home, "validator", "rotate-key", "--json", ...args];
  const { status, stdout, stderr } = spawnSync(process.execPath, all, { encoding: "utf8" });
  assert.equal(status, 0, stderr);
  return JSON.parse(stdout);
}

describe("rotating the key of a cluster with failover", () => {
  let network: LocalNetwork;
  const home = aHome();

  before(async () => {
    network = await startLocalNetwork({ home, clusters: 1, args: ["--nodes=3"] });
  });

  after(async () => {
    await network.stop();
    removeHome(home);
  });

  it("waits for every member, switches without a restart, and still fails over", async () => {
    const { clusters, control } = defined(loadNetworkFile(home), "the network runs");
    const nodes = clusters.flatMap((cluster) => cluster.nodes);
    const first = defined(nodes[0], "there are three");
    const { file, address, pubkey: withheld } = rotate(first);
    assert.equal(withheld, null);
    for (const node of nodes.slice(1)) rotate(node, "--key", file);
    let pubkey = null;
    await until("all hold the key", () => (pubkey = rotate(first).pubkey) !== null);
    const flags = ["--pubkey", String(pubkey), "--from", "op0", "--yes", "--json"];
    const sent = network.pyralog("validator", "rotate-key", ...flags);
    assert.equal(sent.status, 0, sent.stderr);
    assert.equal(JSON.parse(sent.stdout).code, 0);
    const nextFiles = nodes.map((node) => homePaths(node.home).nextValidatorKey);
    await until("all have switched", () => !nextFiles.some(existsSync));

    const signer = await signerAmong(nodes);
    const [restarted = signer, other = signer] = nodes.filter((node) => node !== signer);
    // This member starts with the new key alone, and the majority needs it.
    await sendOrder(control, { order: "restart", node: restarted.name });
    await sendOrder(control, { order: "kill", node: signer.name });
    await chainGoesOn(other);
    const told = new JsonNode(await createRpc(other.rpc).call("status", {})).get("validator_info");
    assert.equal(told.get("address").value, address);
    assert.notEqual(told.get("voting_power").value, "0");
  });
});
