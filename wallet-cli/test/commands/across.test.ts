import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { DirectSecp256k1Wallet, Registry } from "@cosmjs/proto-signing";
import { defaultRegistryTypes, SigningStargateClient } from "@cosmjs/stargate";
import { TxRaw } from "cosmjs-types/cosmos/tx/v1beta1/tx";
import { after, before, beforeEach, describe, it } from "mocha";
import { base64FromBytes, bytesFromText, equalBytes, textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { bech32FromBytes, bytesFromBech32, sha256 } from "@pyralog/chain/crypto";
import { acrossWires, openPart, sealReads } from "@pyralog/chain/modules";
import { createAddress, type Address } from "@pyralog/chain/types";
import type { Rpc } from "@pyralog/sdk/client";
import { exitCodes, sendAcross, showOutcome, type ExitCode } from "@pyralog/wallet-cli/commands";
import { accountFromSecretKey } from "@pyralog/sdk/keys";
import { alice, aPerson, chainId, coins, crypto } from "@pyralog/testnet/kit";
import { Account } from "@pyralog/sdk/tx";
import { acrossTypes } from "../../../sdk/src/library/across.ts";
import type { Client } from "../../../sdk/src/library/types.ts";
import { createClient } from "../../../sdk/src/library/create-client.ts";
import { WholeChain } from "../../../sdk/test/client/a-whole-chain.ts";
import { aWallet, type Wallet } from "./a-wallet.ts";

const { answersWire, queryWires } = acrossWires;
const agent = aPerson("agent");
const buyer = new Account(accountFromSecretKey(sha256(bytesFromText("buyer")), crypto));
const secretKey = sha256(bytesFromText("secret"));
const publicKey = crypto.x25519PublicKey(secretKey);
const clusterNames = ["c0", "c1"];

describe("pyralog data across", () => {
  let wallet: Wallet;
  let chain: WholeChain;
  let operators: readonly Address[];
  let sender = "";
  /** What each cluster was asked to write. */
  let writes: string[];
  let refusing = "";
  let count = 0;

  before(async () => {
    wallet = aWallet();
    const accounts = [];
    for (const name of ["op0", "op1", "bob", "me"]) accounts.push(await wallet.addKey(name));
    sender = accounts[3] ?? "";
    operators = accounts.slice(0, 2).map((text) => createAddress(bytesFromBech32(text).bytes));
    chain = new WholeChain([...accounts, agent.address, alice.address, buyer.address], {
      membership: {
        clusters: operators.map((bytes, index) => ({
          name: clusterNames[index] ?? "",
          operator: bech32FromBytes({ prefix: "pyrvaloper", bytes }),
          agent: agent.address,
          encryption_key: base64FromBytes(publicKey),
        })),
      },
    });
    wallet.rpc = answering;
  });

  beforeEach(() => {
    [writes, refusing] = [[], ""];
  });

  after(() => wallet.remove());

  /** The clusters vote when the wallet polls the status. */
  const answering: Rpc = {
    url: "http://whole",
    async call(method, params = {}) {
      const answer = await chain.call(method, params);
      if (params["path"] === "/pyralog.across.v1.Query/Transaction") answerNext(answer);
      return answer;
    },
  };

  const answerNext = (answer: unknown): void => {
    const response: unknown = Reflect.get(Object(answer), "response");
    const value = Buffer.from(String(Reflect.get(Object(response), "value")), "base64");
    const { transaction } = queryWires.Transaction.response.decode(value);
    const index = transaction.clusters.findIndex(({ answer: given }) => given === 0);
    const participant = transaction.clusters[index];
    if (participant === undefined || transaction.outcome !== 0) return;
    const cluster = createAddress(bytesFromBech32(participant.operator).bytes);
    const name = clusterNames[operators.findIndex((each) => equalBytes(each, cluster))];
    const place = { crypto, chainId, cluster };
    const from = createAddress(bytesFromBech32(transaction.sender).bytes);
    const part = openPart({ ...place, ...participant, sender: from, secretKey });
    assert.ok(part !== undefined, "the cluster can read its part");
    const put = part.txn.success.flatMap(({ requestPut }) => requestPut ?? []);
    writes.push(...put.map(({ value: written }) => textFromBytes(written)));
    const isYes = name !== refusing;
    const kvs = [
      { ...etcd.keyValueWire.empty(), key: bytesFromText("k"), value: bytesFromText("v") },
    ];
    const responseRange = { ...etcd.rangeResponseWire.empty(), kvs };
    const responses = [{ ...etcd.responseOpWire.empty(), responseRange }];
    const reads = { ...etcd.txnResponseWire.empty(), responses };
    const { id } = transaction;
    const to = { ...place, id, publicKey: part.replyKey, entropy: secretKey };
    const sealedReads = part.replyKey.length === 0 ? new Uint8Array(0) : sealReads(reads, to);
    const said = { id, isYes, reason: isYes ? "" : "COMPARE", sealedReads };
    const message = { agent: agent.address, operator: participant.operator, answers: [said] };
    chain.does(agent, { typeUrl: `/${answersWire.name}`, value: answersWire.encode(message) });
  };

  const run = async (
    typed: Partial<Parameters<typeof sendAcross>[1]>,
    exit: ExitCode = exitCodes.done,
  ): Promise<{ readonly out: string; readonly error: string }> => {
    const all = { at: [], pay: [], payShielded: [], file: undefined, within: "20", ...typed };
    const options = { from: "me", passwordFile: wallet.passwordFile, yes: true, json: true };
    const done = await wallet.run((context) => sendAcross(context, all), options);
    assert.equal(done.exit, exit, done.error);
    if (exit !== exitCodes.usage) count++;
    return done;
  };

  const sale = ["c0", "put /stock/7 sold", "c1", "if /order/7 = open put /order/7 'paid in full'"];

  it("previews each cluster's part, prints each vote, and returns one object", async () => {
    const { out, error } = await run({ at: sale, pay: ["bob", "5pyr"] });
    assert.match(error, /at c0, pyrvaloper1\w+\n +writes \/stock\/7 = sold\n/);
    assert.match(error, /only if \/order\/7 = open\n +writes \/order\/7 = paid in full\n/);
    assert.match(error, /pays 5 PYR \(5\d+apyr\) to bob, pyr1/);
    assert.match(error, /Public for ever: who takes part, how much data each gets/);
    assert.match(error, /c0 says yes\nc1 says yes\n/);
    assert.deepEqual(writes, ["sold", "paid in full"]);
    const { hash, height, code, outcome, id, clusters } = JSON.parse(out);
    assert.deepEqual([typeof hash, typeof height, code], ["string", "number", 0]);
    assert.deepEqual([id, outcome, clusters.length], ["1", "committed", 2]);
    const shown = await wallet.run((context) => showOutcome(context, { text: "1" }));
    assert.match(shown.out, /^transaction 1: committed at height \d+\n {2}c0 says yes\n/);
  });

  it("exits with 1 if a cluster votes to abort, and says which and why", async () => {
    refusing = "c1";
    const { out, error } = await run({ at: sale }, exitCodes.failedOnChain);
    assert.match(error, /c1 says no \(COMPARE\)\n.*nothing was changed anywhere/s);
    const { outcome, clusters } = JSON.parse(out);
    assert.deepEqual([outcome, clusters[1].reason], ["aborted", "COMPARE"]);
  });

  it("gives the values that it read, which nobody else can open", async () => {
    const { out } = await run({ at: ["c1", "get k"] });
    const [read] = JSON.parse(out).reads;
    assert.deepEqual([read.key, read.value], ["k", "v"]);
  });

  it("reads the same from a file", async () => {
    const file = join(wallet.home, "sale.txt");
    writeFileSync(file, 'at c0\n  put a "b c"\n  if d missing\npay bob 1pyr\nat c1 del e\n');
    const { error } = await run({ file });
    assert.match(error, /writes a = b c\n +only if there is no d\n.*deletes e\n +pays 1 PYR/s);
    assert.deepEqual(writes, ["b c"]);
  });

  const mistakes: readonly (readonly [string, Parameters<typeof run>[0], RegExp])[] = [
    ["nothing to do", {}, /say what each cluster is to do/],
    ["a cluster without steps", { at: ["c0"] }, /--at takes a cluster and its steps/],
    ["an empty part", { at: ["c0", " "] }, /c0 has nothing to do/],
    ["an unknown cluster", { at: ["c9", "put a b"] }, /there is no cluster c9; there are: c0, c1/],
    ["one cluster twice", { at: ["c0", "put a b", "c0", "put c d"] }, /name each cluster once/],
    ["an unknown step", { at: ["c0", "move a b"] }, /"move" is no step/],
    ["half a step", { at: ["c0", "put a"] }, /write put KEY VALUE/],
    ["an odd comparison", { at: ["c0", "if a > 3"] }, /">" compares nothing/],
    ["an open quote", { at: ["c0", 'put a "b'] }, /a quote is open before b/],
    ["a key written twice", { at: ["c0", "put a b del a"] }, /write or delete each key once/],
    ["a payment without amount", { at: sale, pay: ["bob"] }, /--pay takes a recipient/],
    ["no time", { at: sale, within: "0" }, /--within 0 cannot be/],
    ["no such file", { file: "/nowhere" }, /--file \/nowhere cannot be read/],
  ];
  for (const [what, typed, message] of mistakes) {
    it(`refuses ${what} before anything is signed`, async () => {
      assert.match((await run(typed, exitCodes.usage)).error, message);
    });
  }

  it("is the message that a program signs with CosmJS", async () => {
    const client: Client = await createClient(answering);
    const message = await client.across({
      sender: alice.address,
      parts: [{ cluster: "c0", steps: "put a b" }],
      payments: [{ to: sender, amount: 7n }],
    });
    const signer = await DirectSecp256k1Wallet.fromKey(alice.secretKey, "pyr");
    const registry = new Registry([...defaultRegistryTypes, ...acrossTypes]);
    const cosmjs = await SigningStargateClient.offline(signer, { registry });
    const fee = { amount: coins(10n ** 15n), gas: "1000000" };
    const data = { accountNumber: 5n, sequence: 0, chainId };
    const signed = await cosmjs.sign(alice.address, [message], fee, "", data);
    const tx = base64FromBytes(TxRaw.encode(signed).finish());
    const sent = await chain.call("broadcast_tx_sync", { tx });
    assert.deepEqual(
      [Reflect.get(Object(sent), "code"), Reflect.get(Object(sent), "log")],
      [0, ""],
    );
    const shown = await wallet.run((context) => showOutcome(context, { text: String(count + 1) }));
    assert.match(shown.out, /^transaction \d+: waiting until height \d+\n/);
  });

  it("is sent by a program, which gets a commit or an abort as its result", async () => {
    const client = await createClient(answering);
    const purchase = {
      from: buyer,
      parts: clusterNames.map((cluster) => ({ cluster, steps: "put a b" })),
      payments: [{ to: sender, amount: 7n }],
    };
    const funds = await client.balance(sender);
    const committed = await client.sendAcross(purchase);
    assert.deepEqual([committed.outcome, committed.refusals], ["committed", []]);
    refusing = "c1";
    const aborted = await client.sendAcross(purchase);
    assert.equal(aborted.outcome, "aborted");
    assert.deepEqual(aborted.refusals, [{ cluster: "c1", reason: "COMPARE" }]);
    assert.equal(await client.balance(sender), funds + 7n);
    assert.deepEqual(await client.waitAcross(aborted.hash), aborted);
  });

  it("is sent by a grantee without coins, with a sponsored fee, after a confirmation", async () => {
    const client = await createClient(answering);
    const hot = new Account(accountFromSecretKey(sha256(bytesFromText("hot")), crypto));
    const [grants, pair] = [await client.grants(), { from: buyer, grantee: hot.address }];
    await grants.grant({ ...pair, permission: `/${acrossWires.submitWire.name}` });
    await grants.grantFees(pair);
    const purchase = {
      from: hot,
      feeGranter: buyer.address,
      onBehalfOf: buyer.address,
      parts: [{ cluster: "c0", steps: "put a granted" }],
    };
    await assert.rejects(client.sendAcross({ ...purchase, confirm: () => false }), {
      code: "REFUSED_BY_USER",
    });
    assert.equal((await client.sendAcross(purchase)).outcome, "committed");
    assert.deepEqual(writes, ["granted"]);
  });
});
