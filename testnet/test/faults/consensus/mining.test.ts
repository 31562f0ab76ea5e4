/** What only the engines that mine do: reorganise, and stay available without a quorum. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { afterEach, describe, it } from "mocha";
import { broadcastTx, fetchAccount, sendMessage, signTx, txHashOf } from "@pyralog/sdk/client";
import { accountFromPhrase, loadCrypto } from "@pyralog/sdk/keys";
import { logPath } from "#processes";
import { Fleet, TcpGate } from "@pyralog/testnet/scenarios";
import { aHome, removeHome } from "../../e2e/a-local-network.ts";
import { portOf } from "../../e2e/port-of.ts";

const basePort = portOf(0);
const program = fileURLToPath(new URL("../../../../wallet-cli/bin/pyralog.js", import.meta.url));
const mining = { block_ms: "200", throttle: "100", retarget_blocks: "1000" };

describe("mining on real processes", () => {
  let fleet, folder;
  const gates = [];

  afterEach(async () => {
    await fleet.stop();
    for (const gate of gates.splice(0)) gate.close();
    removeHome(folder);
  });

  async function create(clusters, { name, params }) {
    folder = aHome();
    const genesisPatch = join(folder, "patch.json");
    const engine = { name, params: { ...mining, ...params } };
    const patch = { consensus_engine: engine, app_state: { mint: { block_reward: "77" } } };
    writeFileSync(genesisPatch, JSON.stringify(patch));
    const settings = { "consensus.timeout_commit": "300ms" };
    const home = join(folder, "network");
    fleet = await Fleet.create({ home, clusters, basePort, genesisPatch, settings });
  }

  async function wallet(index, command) {
    const where = ["--home", join(folder, "network"), "--node", fleet.node(index).rpcUrl];
    const args = [program, ...command.split(" "), ...where, "--json"];
    return JSON.parse((await promisify(execFile)(process.execPath, args)).stdout);
  }

  async function aPayment() {
    const [{ address: from, mnemonic }, { address: to }] = fleet.accounts;
    const { denom, genesis } = fleet;
    const crypto = await loadCrypto();
    const { publicKey, secretKey } = await accountFromPhrase({ words: mnemonic, index: 0 }, crypto);
    const { accountNumber, sequence } = await fetchAccount(fleet.node(0).rpc, from);
    const messages = [sendMessage({ from, to, amount: [{ denom, amount: 1n }] })];
    const fee = [{ denom, amount: 10n ** 15n }];
    const draft = { messages, memo: "", fee, gasLimit: 200_000n, sequence, publicKey };
    return signTx(draft, { secretKey, chainId: genesis.chainId, accountNumber, crypto });
  }

  /** Resolves once a block that is not final holds it. */
  async function payTentatively(index, tx) {
    await broadcastTx(fleet.node(index).rpc, { tx, mode: "sync" });
    const hash = txHashOf(tx);
    const params = { hash: Buffer.from(hash, "hex").toString("base64") };
    await fleet.until("the payment is mined", async () => {
      const { confirmations } = await fleet.node(index).rpc.call("tx_confirmations", params);
      return Number(confirmations) >= 2;
    });
    return hash;
  }

  async function blocksOf(index, height) {
    const heights = Array.from({ length: Number(height) }, (_, below) => `${below + 1}`);
    const { rpc } = fleet.node(index);
    const blocks = [];
    for (const each of heights) blocks.push(await rpc.call("block", { height: each }));
    return blocks.map((block) => block.block_id.hash);
  }

  it("pow: a partition heals by reorganisation, and the orphaned payment is made", async () => {
    await create(3, { name: "pow", params: { difficulty: "50", finality_depth: "24" } });
    for (const to of [1, 2]) gates.push(await TcpGate.open(fleet.node(to).p2pPort));
    fleet.dial(
      0,
      gates.map(({ port }, index) => ({ to: index + 1, port })),
    );
    fleet.dial(1, [{ to: 2, port: fleet.node(2).p2pPort }]);
    fleet.dial(2, []);
    fleet.start();
    await fleet.reach(2n);
    const tx = await aPayment();
    for (const gate of gates) for (const way of ["inwards", "outwards"]) gate.cut(way);
    const hash = await payTentatively(0, tx);
    const shown = await wallet(0, `tx show ${hash}`);
    assert.deepEqual([shown.height, shown.confirmationsFinal], [null, 24]);
    assert.ok(shown.confirmations >= 2);
    await fleet.reach((await fleet.heightMax()) + 14n, [1]);
    const stderr = /mined and not final: \d+ of 24 confirmations/;
    await assert.rejects(wallet(0, `tx wait ${hash} --timeout 2`), { stderr });
    for (const gate of gates) gate.heal();

    const paid = await wallet(0, `tx wait ${hash} --timeout 120`);
    assert.equal(paid.code, 0);
    assert.match(
      readFileSync(logPath(fleet.node(0).home), "utf8"),
      /"returnedTxs":[1-9].*chain reorganised/,
    );
    await fleet.reach(BigInt(paid.height));
    assert.deepEqual(await blocksOf(0, paid.height), await blocksOf(2, paid.height));
    const results = await fleet.node(0).rpc.call("block_results", { height: `${paid.height}` });
    const reward = results.finalize_block_events.find(({ type }) => type === "block_reward");
    assert.equal(reward.attributes.find(({ key }) => key === "amount").value, "77");
  });

  it("pos-pow: half the stake stops and returns, and no final block is reverted", async () => {
    await create(2, { name: "pos-pow", params: { difficulty: "30", stall_ms: "2000" } });
    fleet.start();
    await fleet.reach(3n);
    await fleet.kill([1]);
    const hash = await payTentatively(0, await aPayment());
    const stalled = await fleet.heightMax([0]);
    const before = await blocksOf(0, stalled);
    assert.equal((await wallet(0, `tx show ${hash}`)).height, null);
    assert.equal(await fleet.heightMax([0]), stalled);

    fleet.start([1]);
    const paid = await wallet(0, `tx wait ${hash} --timeout 120`);
    assert.equal(paid.code, 0);
    const height = BigInt(paid.height) + 3n;
    await fleet.reach(height);
    const after = await blocksOf(1, height);
    assert.deepEqual(after.slice(0, before.length), before);
    assert.deepEqual(after, await blocksOf(0, height));
  });
});
