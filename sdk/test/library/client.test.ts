import assert from "node:assert/strict";
import { inspect } from "node:util";
import { beforeEach, describe, it } from "mocha";
import { parseAmount } from "../../src/library/amounts.ts";
import { connect } from "../../src/library/client.ts";
import type { Client } from "../../src/library/types.ts";
import { createClient } from "../../src/library/create-client.ts";
import { accountFromPhrase, createPhrase } from "../../src/library/keys.ts";
import type { Account } from "#tx";
import { FakeChain } from "../client/a-chain.ts";

const amount = parseAmount("1.5pyr");

describe("pyralog-network/client", () => {
  let chain: FakeChain;
  let client: Client;
  let phrase = "";
  let alice: Account;
  let bob: Account;

  beforeEach(async () => {
    chain = new FakeChain();
    client = await createClient(chain);
    phrase = createPhrase();
    alice = await accountFromPhrase(phrase);
    bob = await accountFromPhrase(phrase, 1);
    chain.fund(alice.address, parseAmount("10pyr"));
  });

  it("pays, and says in which block", async () => {
    const { hash, height } = await client.pay({ from: alice, to: bob.address, amount });
    assert.match(hash, /^[0-9A-F]{64}$/);
    assert.equal(height, 8);
    assert.equal(await client.balance(bob.address), amount);
    assert.deepEqual(await client.wait(hash), { hash, height });
  });

  it("pays each of two equal payments at once", async () => {
    const payment = { from: alice, to: bob.address, amount };
    const [one, other] = await Promise.all([client.pay(payment), client.pay(payment)]);
    assert.notEqual(one.hash, other.hash);
    assert.equal(chain.balance(bob.address), 2n * amount);
  });

  it("TX_FAILED: says that a block holds it and why it failed", async () => {
    chain.delivered = { code: 5, codespace: "sdk", log: "too little" };
    await assert.rejects(client.pay({ from: alice, to: bob.address, amount }), {
      code: "TX_FAILED",
      message: /too little/,
    });
  });

  it("FUNDS_INSUFFICIENT: refuses before anything is sent", async () => {
    const payment = { from: alice, to: bob.address, amount: parseAmount("11pyr") };
    await assert.rejects(client.pay(payment), { code: "FUNDS_INSUFFICIENT" });
    assert.ok(!chain.asked.includes("broadcast_tx_sync"));
  });

  it("AMOUNT_INVALID, ACCOUNT_INVALID: refuses what plain JavaScript may hand over", async () => {
    const odd = JSON.parse('{ "amount": 1.5, "from": { "address": "" } }');
    const to = bob.address;
    await assert.rejects(client.pay({ from: alice, to, amount: odd.amount }), {
      code: "AMOUNT_INVALID",
    });
    await assert.rejects(client.pay({ from: odd.from, to, amount }), { code: "ACCOUNT_INVALID" });
  });

  it("URL_INVALID: refuses an address with a password, and does not repeat it", async () => {
    await assert.rejects(connect("http://me:secret@localhost"), (error: unknown) => {
      assert.doesNotMatch(inspect(error), /secret/);
      return error instanceof Error && "code" in error && error.code === "URL_INVALID";
    });
  });

  it("shows no secret, neither in an account nor in an error", async () => {
    const shown = [inspect(alice, { showHidden: true, depth: 9 }), JSON.stringify(alice)];
    const payments = [
      { from: alice, to: phrase, amount },
      { from: alice, to: bob.address, amount, memo: phrase },
    ];
    for (const payment of payments) {
      await assert.rejects(client.pay(payment), (error) => shown.push(inspect(error)) > 0);
    }
    await assert.rejects(client.wait(phrase), (error) => shown.push(inspect(error)) > 0);
    await assert.rejects(
      accountFromPhrase(`${phrase} x`),
      (error) => shown.push(inspect(error)) > 0,
    );
    assert.equal(shown.length, 6);
    const word = phrase.split(" ").slice(0, 3).join(" ");
    for (const text of shown) assert.ok(!text.includes(word) && !text.includes("secretKey"), text);
  });
});
