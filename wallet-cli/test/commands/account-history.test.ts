import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { exitCodes, sendTx, showHistory } from "@pyralog/wallet-cli/commands";
import { WholeChain } from "../../../sdk/test/client/a-whole-chain.ts";
import { aWallet, type Wallet } from "./a-wallet.ts";

describe("pyralog account history", () => {
  let wallet: Wallet;

  before(async () => {
    wallet = aWallet();
    wallet.rpc = new WholeChain([
      await wallet.addQuickKey("alice"),
      await wallet.addQuickKey("bob"),
    ]);
    const options = { from: "alice", yes: true, passwordFile: wallet.passwordFile, memo: "=A1" };
    for (const amount of ["1pyr", "2pyr"]) {
      await wallet.run((context) => sendTx(context, { to: "bob", amount }), options);
    }
  });

  after(() => wallet.remove());

  const list = (words: Partial<Parameters<typeof showHistory>[1]>, json = false) => {
    const none = { limit: undefined, before: undefined, all: false, csv: false };
    return wallet.run((context) => showHistory(context, { who: "alice", ...none, ...words }), {
      json,
    });
  };

  it("lists dated entries, and says how to go on", async () => {
    const { out, error } = await list({ limit: "1" });
    assert.match(
      out,
      /^1970-\S+Z {2}block 4 {2}\w{64}\n {2}sends 2 PYR .*\n {2}-0\.\d+ PYR {2}fee\n/s,
    );
    const rest = await list({ before: /--before (\S+),/.exec(error)?.[1], all: true }, true);
    const { txs, next } = JSON.parse(rest.out);
    assert.deepEqual([txs.length, txs[0].movements[1].amount, next], [1, `-${10n ** 18n}`, null]);
  });

  it("exports the fee and the payment as rows of their own", async () => {
    const [head, ...rows] = (await list({ csv: true })).out.trim().split("\n");
    assert.match(head ?? "", /^time,height,hash,status,kind,amount,currency,/);
    assert.deepEqual(
      rows.map((row) => row.split(",")[4]),
      ["fee", "payment", "fee", "payment"],
    );
    assert.match(rows[1] ?? "", /,-2,PYR,.*,'=A1$/);
  });

  it("refuses options that contradict each other", async () => {
    const runs = [list({ csv: true }, true), list({ all: true, limit: "5" }), list({ limit: "0" })];
    for (const { exit } of await Promise.all(runs)) assert.equal(exit, exitCodes.usage);
  });
});
