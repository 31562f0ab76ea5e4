import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { base64FromBytes, bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { bech32FromBytes, bytesFromBech32, sha256 } from "@pyralog/chain/crypto";
import { acrossWires, openPart, sealReads } from "@pyralog/chain/modules";
import { fetchAcross } from "@pyralog/sdk/client";
import { accountFromSecretKey } from "@pyralog/sdk/keys";
import { Account } from "@pyralog/sdk/tx";
import { alice, aPerson, chainId, crypto } from "@pyralog/testnet/kit";
import { StandInProofs } from "@pyralog/testnet/simulator";
import * as commands from "@pyralog/wallet-cli/commands";
import { createClient } from "../../../sdk/src/library/create-client.ts";
import { WholeChain } from "../../../sdk/test/client/a-whole-chain.ts";
import { aWallet } from "./a-wallet.ts";

const { answersWire } = acrossWires;
const { exitCodes } = commands;
const pyr = 10n ** 18n;
const agent = aPerson("agent");
const secretKey = sha256(bytesFromText("secret"));
const anAccount = (name) => new Account(accountFromSecretKey(sha256(bytesFromText(name)), crypto));

describe("a shielded payment across clusters", () => {
  const proofs = new StandInProofs();
  const [buyer, seller] = [anAccount("buyer"), anAccount("seller")];
  let wallet, chain, shop, client;
  /** How the clusters vote when the wallet asks for the outcome; undefined for not at all. */
  let isYes: boolean | undefined;
  let [id, proved, disclosedTo] = [0n, 0, []];

  before(async () => {
    wallet = aWallet();
    const me = await wallet.addQuickKey("me");
    const clusters = [alice, agent].map(({ bytes }, index) => ({
      name: `c${index}`,
      operator: bech32FromBytes({ prefix: "pyrvaloper", bytes }),
      agent: agent.address,
      encryption_key: base64FromBytes(crypto.x25519PublicKey(secretKey)),
    }));
    const accounts = [alice.address, agent.address, me, buyer.address];
    chain = new WholeChain(accounts, { membership: { clusters } });
    chain.isValid = (proof) => proofs.holds(proof);
    wallet.prover = {
      prove(split) {
        proved++;
        return Promise.resolve(proofs.prove(split));
      },
    };
    wallet.rpc = {
      url: "http://whole",
      async call(method, params = {}) {
        if (params.path === "/pyralog.across.v1.Query/Transaction") await vote();
        return chain.call(method, params);
      },
    };
    client = await createClient(wallet.rpc, wallet.prover);
    shop = await client.shielded(seller, { cacheDirectory: wallet.home });
  });

  after(() => wallet.remove());

  async function vote() {
    const { sender, clusters, outcome } = await fetchAcross(chain, id);
    if (isYes === undefined || outcome !== acrossWires.outcome.waiting) return;
    disclosedTo = clusters.map(({ operator, sealed }) => {
      const place = { crypto, chainId, id, cluster: bytesFromBech32(operator).bytes };
      const part = openPart({ ...place, sender: bytesFromBech32(sender).bytes, sealed, secretKey });
      const kvs = [
        { ...etcd.keyValueWire.empty(), key: bytesFromText("k"), value: bytesFromText("v") },
      ];
      const responses = [{ responseRange: { ...etcd.rangeResponseWire.empty(), kvs } }];
      const reads = { ...etcd.txnResponseWire.empty(), responses };
      const to = { ...place, publicKey: part.replyKey, entropy: secretKey };
      const sealedReads = part.replyKey.length === 0 ? part.replyKey : sealReads(reads, to);
      const answers = [{ id, isYes, reason: isYes === true ? "" : "price", sealedReads }];
      const value = answersWire.encode({ agent: agent.address, operator, answers });
      chain.does(agent, { typeUrl: `/${answersWire.name}`, value });
      return part.disclosure !== undefined;
    });
  }

  async function run(command, { exit = exitCodes.done, ...given } = {}) {
    const own = { from: "me", passwordFile: wallet.passwordFile, yes: true, json: true };
    const done = await wallet.run(command, { ...own, ...given });
    assert.equal(done.exit, exit, done.error);
    return done;
  }

  const buy = (typed = {}, options = {}) => {
    const payShielded = [shop.address, "2pyr"];
    const all = { at: ["c0", "put k v"], pay: [], payShielded, within: "30", ...typed };
    return run((context) => commands.sendAcross(context, all), options);
  };
  const balance = async () =>
    JSON.parse((await run((context) => commands.showShieldedBalance(context, undefined))).out);

  it("proves nothing for a dry run, or for what cannot succeed", async () => {
    await run((context) => commands.depositShielded(context, "5pyr"));
    const { error } = await buy({}, { dryRun: true });
    assert.match(error, /pays 2 PYR .* privately to\s+pyrshield1\w+\n +only c0 is shown/);
    for (const [typed, message] of [
      [{ payShielded: [alice.address, "1pyr"] }, /public address.* --pay$/m],
      [{ payShielded: [shop.address, "1pyr", shop.address, "1pyr"] }, /one shielded payment/],
      [{ payShielded: [shop.address, "0pyr"] }, /amount of nothing/],
      [{ payShielded: [], paidAt: "c0" }, /--paid-at needs/],
      [{ paidAt: "c1" }, /c1, which has no part/],
      [{ at: ["c0", "get k"], within: "29" }, /at least 30 blocks/],
    ]) {
      assert.match((await buy(typed, { exit: exitCodes.usage })).error, message);
    }
    const exit = exitCodes.fundsInsufficient;
    assert.match(
      (await buy({ payShielded: [shop.address, "6pyr"] }, { exit })).error,
      /holds 5 PYR/,
    );
    assert.match(
      (await buy({ within: "5000" }, { exit: exitCodes.failedOnChain })).error,
      /invalid deadline/,
    );
    assert.equal(proved, 1);
  });

  it("shows reserved notes, does not spend them, and has them back after an abort", async () => {
    [id, isYes] = [id + 1n, undefined];
    await buy({}, { wait: "pool" });
    const { balances, reserved } = await balance();
    assert.deepEqual(
      [balances[0].amount, reserved.display, reserved.transactions],
      ["0", "5 PYR", ["1"]],
    );
    const send = (context) => commands.sendShielded(context, { to: shop.address, amount: "1pyr" });
    const { error } = await run(send, { exit: exitCodes.fundsInsufficient });
    assert.match(error, /reserved until\s+cross-cluster transaction 1 ends/);
    const notes = await run((context) => commands.listNotes(context, undefined), { json: false });
    assert.match(notes.out, /reserved +5 PYR/);
    chain.blocks(30);
    [id, isYes] = [id + 1n, false];
    const aborted = await buy({}, { exit: exitCodes.failedOnChain });
    assert.match(aborted.error, /have a price[^]*free again, but .* linked/);
    const now = await balance();
    assert.deepEqual(
      [now.balances[0].display, now.reserved, await shop.balance()],
      ["5 PYR", undefined, 0n],
    );
  });

  it("pays, shows the payment to one cluster, and can show its values again", async () => {
    [id, isYes] = [id + 1n, true];
    const { out } = await buy({ at: ["c0", "put k v", "c1", "get k"], paidAt: "c1" });
    assert.deepEqual(disclosedTo, [false, true]);
    assert.deepEqual(
      [(await balance()).balances[0].display, await shop.balance()],
      ["3 PYR", 2n * pyr],
    );
    const again = await run((context) =>
      commands.showOutcome(context, { text: String(id), hasReads: true }),
    );
    assert.equal(JSON.parse(out).reads[0].value, "v");
    assert.deepEqual(JSON.parse(again.out).reads, JSON.parse(out).reads);
  });

  it("is a call of the library, which merges notes and spends them to the last unit", async () => {
    const own = await client.shielded(buyer, { cacheDirectory: wallet.home });
    for (const amount of [pyr, pyr, pyr]) await own.deposit(amount);
    [id, isYes] = [id + 1n, true];
    const amount = 3n * pyr - 3_000_000n * 10n ** 9n;
    const purchase = { parts: [{ cluster: "c0", steps: "get k" }], to: shop.address };
    await assert.rejects(own.sendAcross({ ...purchase, amount: amount + 1n }), {
      message: /fees for merging/,
    });
    const granted = { ...purchase, amount, feeGranter: alice.address };
    for (const call of [own.sendAcross, own.pay, own.withdraw]) {
      await assert.rejects(call(granted), { code: "USAGE", message: /pay their own fee/ });
    }
    await assert.rejects(own.sendAcross({ ...purchase, amount, confirm: () => false }), {
      code: "REFUSED_BY_USER",
    });
    const earned = await shop.balance();
    const told = await own.sendAcross({ ...purchase, amount });
    assert.deepEqual(
      [told.outcome, told.reads],
      ["committed", [{ cluster: "c0", key: "k", value: "v" }]],
    );
    assert.deepEqual(await own.waitAcross(told.hash), told);
    assert.deepEqual(
      [await own.balance(), await own.reserved(), await shop.balance()],
      [0n, 0n, earned + amount],
    );
  });
});
