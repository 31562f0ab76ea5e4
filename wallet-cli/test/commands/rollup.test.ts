import assert from "node:assert/strict";
import { readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, it } from "mocha";
import { bytesFromHex } from "@pyralog/chain/base";
import { depositWire } from "@pyralog/circuits/rollup-wires";
import { fetchBalances, textAt } from "@pyralog/sdk/client";
import {
  depositToRollup,
  exitCodes,
  exitRollup,
  rebuildRollup,
  sendInRollup,
  showRollupBalance,
  showRollupStatus,
  withdrawFromRollup,
  type Context,
} from "@pyralog/wallet-cli/commands";
import { rollupPerson } from "../../src/commands/rollup/person.ts";
import { answerOperation, sendOperation } from "@pyralog/sdk/rollup";
import { payer, RollupChain } from "../../../sdk/test/client/a-rollup.ts";
import { aWallet, type Wallet } from "./a-wallet.ts";

type Command = (context: Context) => Promise<void>;
type Options = Parameters<Wallet["run"]>[1];

const pyr = 10n ** 18n;
const deposit = (amount: string) => (context: Context) => depositToRollup(context, amount);
const withdraw = (amount: string) => (context: Context) => withdrawFromRollup(context, amount);
const send = (to: string, amount: string) => (context: Context) =>
  sendInRollup(context, { to, amount });
const status = (hash?: string) => (context: Context) => showRollupStatus(context, hash);

describe("pyralog rollup", () => {
  let wallet: Wallet;
  let node: RollupChain;
  let alice = "";
  let bob = "";

  beforeEach(async () => {
    wallet = aWallet();
    alice = await wallet.addQuickKey("alice");
    bob = await wallet.addQuickKey("bob");
    node = new RollupChain([alice, bob], { deadline_seconds: "12" });
    wallet.rpc = node;
    await node.startSequencer();
  });

  afterEach(async () => {
    await node.stopSequencer();
    wallet.remove();
  });

  async function run(command: Command, options: Options = {}) {
    const { passwordFile } = wallet;
    const usual = { passwordFile, from: "alice", yes: true, json: true };
    const outcome = await wallet.run(command, { ...usual, ...options });
    const json: Record<string, unknown> = JSON.parse(outcome.out);
    return { ...outcome, json };
  }

  async function done(command: Command, options: Options = {}) {
    const outcome = await run(command, options);
    assert.equal(outcome.exit, exitCodes.done, outcome.error);
    return outcome;
  }

  async function balanceOf(from: string): Promise<bigint> {
    const { out } = await done(showRollupBalance, { from });
    const json: { balances: [{ amount: string }] } = JSON.parse(out);
    return BigInt(json.balances[0].amount);
  }

  async function publicBalanceOf(address: string): Promise<bigint> {
    return (await fetchBalances(node, address))[0]?.amount ?? 0n;
  }

  it("deposits, pays somebody without an account, and withdraws, with exact balances", async () => {
    const fee = pyr / 1000n;
    await node.startSequencer({ operationFee: fee });
    assert.equal((await done(deposit("10pyr"))).json["status"], "final");
    const sent = await done(send("bob", "3pyr"));
    assert.match(sent.error, /Fee: 0.001 PYR.*accepted: .*not final yet/s);
    assert.deepEqual([sent.json["status"], sent.json["batch"]], ["final", 1]);
    assert.equal((await done(status(textAt(sent.json, "hash")))).json["batch"], 1);
    const before = await publicBalanceOf(bob);
    const withdrawn = await done(withdraw("1pyr"), { from: "bob", fees: "0.001pyr" });
    assert.match(withdrawn.error, /registers a signing key/);
    assert.equal((await publicBalanceOf(bob)) - before, pyr - fee - pyr / 10_000n);
    assert.deepEqual(
      [await balanceOf("alice"), await balanceOf("bob")],
      [7n * pyr - fee, 2n * pyr - fee],
    );
    assert.equal(node.disk.size, 0);
  });

  it("refuses what cannot work, and signs nothing on a dry run or a no", async () => {
    await done(deposit("1pyr"));
    const refusals: readonly (readonly [Command, Options, number, RegExp])[] = [
      [send("bob", "2pyr"), {}, 6, /has 1 PYR .* in the rollup/],
      [deposit("5000pyr"), {}, 6, /would need/],
      [deposit("0pyr"), {}, 2, /above zero/],
      [send("bob", "1apyr"), { memo: "hello" }, 2, /no memo/],
      [send("bob", "1apyr"), { timeout: "soon" }, 2, /--timeout/],
      [send("bob", "1apyr"), { sequencer: "there" }, 2, /not a sequencer's URL/],
      [send("bob", "1apyr"), { rollup: "2" }, 1, /no rollup 2/],
      [send("bob", "1apyr"), { yes: false, answers: [false] }, 4, /sends 0.0+1 PYR/],
      [send("bob", "1apyr"), { dryRun: true }, 0, /Public for ever/],
    ];
    for (const [command, options, exit, text] of refusals) {
      const outcome = await run(command, options);
      assert.equal(outcome.exit, exit, outcome.error);
      assert.match(outcome.error, text);
    }
    await node.startSequencer({ operationFee: pyr / 2n });
    assert.match((await run(withdraw("1apyr"))).error, /asks a fee of 0.5 PYR.*--fees/);
    await node.startSequencer({ payerAddress: await wallet.addQuickKey("empty") });
    const unfunded = await run(withdraw("1apyr"));
    assert.match(unfunded.error, /SEQUENCER_UNFUNDED: .* send coins to pyr1/);
    await node.stopSequencer();
    const missing = await run(withdraw("1apyr"));
    assert.equal(missing.exit, exitCodes.nodeUnreachable);
    assert.match(missing.error, /is not a sequencer; name one with --sequencer URL/);
    assert.deepEqual([node.disk.size, await balanceOf("alice")], [0, pyr]);
  });

  it("does not call a payment final on the sequencer's word", async () => {
    await done(deposit("2pyr"));
    node.isProverStuck = true;
    node.intercept = (method) => (method === "rollup_operation" ? { status: "final" } : undefined);
    const { exit, json } = await run(send("bob", "1pyr"), { timeout: "1" });
    assert.deepEqual([exit, json["status"]], [exitCodes.notFinal, "proved"]);
    assert.equal((await done(status(textAt(json, "hash")))).json["status"], "proved");
    assert.equal(await balanceOf("bob"), 0n);
  });

  it("completes equal payments across a restart, and one across the loss of the disk", async () => {
    await done(deposit("5pyr"));
    node.isProverStuck = true;
    const both = [1, 2].map(() => done(send(payer.address, "1pyr"), { wait: "pool" }));
    const hashes = (await Promise.all(both)).map(({ json }) => json["hash"]);
    assert.equal(new Set(hashes).size, 2);
    node.isProverStuck = false;
    await node.startSequencer();
    while (node.disk.size > 0) await done(status());
    node.isProverStuck = true;
    node.intercept = async (method) => {
      if (method !== "rollup_operation" || !node.isProverStuck) return;
      node.isProverStuck = false;
      node.disk.clear();
      await node.startSequencer();
    };
    await done(send("bob", "1pyr"));
    assert.deepEqual([await balanceOf("alice"), await balanceOf("bob")], [2n * pyr, pyr]);
  });

  it("exits through a working sequencer, and reports the payment that this drops", async () => {
    await done(deposit("5pyr"));
    node.isProverStuck = true;
    const paying = run(send("bob", "1pyr"));
    while (node.disk.size === 0) await done(status());
    assert.equal((await done(exitRollup, { wait: "pool" })).json["status"], "waiting");
    node.isProverStuck = false;
    await node.startSequencer();
    const { exit, error } = await paying;
    assert.equal(exit, exitCodes.failedOnChain);
    assert.match(error, /was dropped: the sequencer says: BALANCE_TOO_LOW/);
    assert.equal(await balanceOf("alice"), 0n);
  });

  it("gets balance and queued deposit out with no sequencer and no cache", async () => {
    await done(deposit("5pyr"));
    await done(send("bob", "2pyr"));
    await node.stopSequencer();
    assert.match((await done(deposit("4pyr"), { wait: "pool" })).error, /warning: the deposit/);
    const cache = join(wallet.home, "rollup");
    for (const name of readdirSync(cache)) writeFileSync(join(cache, name), "damaged");
    assert.equal(await balanceOf("alice"), 3n * pyr);
    rmSync(cache, { recursive: true });
    assert.equal((await done(exitRollup, { dryRun: true })).json["status"], "dry-run");
    const { out, questions } = await done(exitRollup, { yes: false, answers: [true] });
    const exited: { paid: [{ display: string }]; steps: { step: string }[] } = JSON.parse(out);
    assert.deepEqual(
      [exited.paid[0].display, exited.steps.map(({ step }) => step), questions.length],
      ["7 PYR", ["force", "freeze", "exit"], 1],
    );
    const before = await publicBalanceOf(bob);
    await done(exitRollup, { from: "bob", fees: "0.01pyr" });
    assert.equal((await publicBalanceOf(bob)) - before, 2n * pyr - pyr / 100n);
    assert.deepEqual((await done(exitRollup)).json["steps"], []);
    assert.deepEqual([await balanceOf("alice"), await balanceOf("bob")], [0n, 0n]);
    assert.equal((await done(rebuildRollup)).json["accounts"], 2);
    assert.match((await run(deposit("1pyr"))).error, /is frozen/);
  });

  async function restart(sections) {
    await node.stopSequencer();
    node = new RollupChain([alice, bob], { deadline_seconds: "12", ...sections });
    wallet.rpc = node;
    await node.startSequencer();
  }

  for (const system of ["groth16", "stark"]) {
    it(`with ${system}, takes all fees of a payee without other coins from her balance`, async () => {
      await restart({ rollups: [{ proof_system: system }] });
      const [dave, erin] = [await wallet.addQuickKey("dave"), await wallet.addQuickKey("erin")];
      await done(deposit("5pyr"));
      for (const to of ["dave", "erin"]) await done(send(to, "2pyr"));
      assert.equal((await run(withdraw("2pyr"), { from: "dave" })).exit, 6);
      const { json, error } = await done(withdraw("1pyr"), { from: "dave" });
      assert.match(error, /all fees taken from the rollup balance/);
      assert.deepEqual(
        [await publicBalanceOf(dave), await balanceOf("dave")],
        [pyr, pyr - BigInt(textAt(json, "operationFee"))],
      );
      await node.stopSequencer();
      const exited = await done(exitRollup, { from: "erin" });
      assert.match(exited.error, /If no batch pays it within 1 min/);
      assert.deepEqual(
        exited.json["steps"].map(({ step }) => step),
        ["force", "freeze", "exit"],
      );
      const left = await publicBalanceOf(erin);
      assert.ok(left > 2n * pyr - pyr / 40n && left < 2n * pyr, String(left));
    });
  }

  it("claims an exit that a busy sequencer leaves at the end of the queue", async () => {
    await restart({ deadline_seconds: "120" });
    const dave = await wallet.addQuickKey("dave");
    await done(deposit("5pyr"));
    await done(send("dave", "2pyr"));
    node.isProverStuck = true;
    const keyHash = new Uint8Array(32);
    const filler = {
      owner: payer.address,
      rollupId: 1n,
      amount: "0",
      keyHash,
      feeMax: String(pyr),
    };
    const message = { typeUrl: `/${depositWire.name}`, value: depositWire.encode(filler) };
    for (let count = 0; count < 6; count++) node.chain.does(payer, message);
    await done(exitRollup, { from: "dave", wait: "pool" });
    node.chain.blocks(120);
    // One batch lands, and the queue is no longer overdue.
    node.proofsLeft = 1;
    await node.startSequencer();
    while ((await done(status())).json["queue"] === 7);
    const { json } = await done(exitRollup, { from: "dave" });
    assert.deepEqual([json["status"], json["steps"].map(({ step }) => step)], ["final", ["claim"]]);
    assert.ok((await publicBalanceOf(dave)) > 2n * pyr - pyr / 50n);
    assert.deepEqual([await balanceOf("dave"), (await done(status())).json["frozen"]], [0n, false]);
  });

  it("shows and withdraws coins in an older rollup, which the sequencer serves too", async () => {
    await restart({ rollups: [{}, { proof_system: "stark" }] });
    await done(deposit("7pyr"), { rollup: "1" });
    await done(deposit("1pyr"));
    const shown = await done(showRollupBalance);
    const older = [{ rollup: 1, balance: String(7n * pyr), queued: "0", frozen: false }];
    assert.deepEqual([shown.json["rollup"], shown.json["older"]], [2, older]);
    assert.match((await run(send("bob", "2pyr"))).error, /also has 7 PYR.* \(use --rollup 1\)/);
    node.isProverStuck = true;
    const first = await done(withdraw("2pyr"), { wait: "pool" });
    assert.match(first.error, /In rollup 1 /);
    await done(withdraw("1pyr"), { wait: "pool" });
    assert.equal(node.disk.size, 2);
    node.isProverStuck = false;
    await node.startSequencer();
    while (node.disk.size > 0) await done(status());
    assert.equal((await done(status(textAt(first.json, "hash")))).json["status"], "final");
    const after = await done(showRollupBalance);
    assert.deepEqual(
      [await balanceOf("alice"), after.json["older"][0].balance],
      [0n, String(5n * pyr)],
    );
  });

  it("refuses to pay a contract, and lets anybody take out what one has received", async () => {
    const contract = "0x4e59b44847b379578588920cA78FbF26c0B4956C";
    await done(deposit("3pyr"));
    assert.match((await run(send(contract, "1pyr"))).error, /is a contract/);
    await done(async (context) => {
      const operation = {
        kind: "transfer",
        recipient: bytesFromHex(contract.slice(2)),
        amount: pyr,
      };
      const person = await rollupPerson(context);
      answerOperation(
        context,
        await sendOperation(context, { person, operation, doing: [], shown: "" }),
      );
    });
    const { json } = await done((context) => exitRollup(context, contract), { from: "bob" });
    assert.equal(json["paid"][0].amount, String(pyr));
    const refused = await run((context) => exitRollup(context, "alice"), { from: "bob" });
    assert.match(refused.error, /only its owner can force/);
  });

  it("pays and exits from a frozen STARK rollup by the same commands", async () => {
    await restart({ rollups: [{ proof_system: "stark" }] });
    await done(deposit("10pyr"));
    await done(send("bob", "3pyr"));
    assert.equal((await done(status())).json["proofSystem"], "stark");
    await node.stopSequencer();
    const { json } = await done(exitRollup, { from: "bob" });
    assert.match(JSON.stringify(json["paid"]), /"3000000000000000000"/);
    assert.deepEqual([await balanceOf("bob"), await balanceOf("alice")], [0n, 7n * pyr]);
    assert.equal((await done(rebuildRollup)).exit, exitCodes.done);
  });
});
