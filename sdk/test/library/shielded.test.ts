import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mock } from "node:test";
import { afterEach, beforeEach, describe, it } from "mocha";
import { explainError } from "#actions";
import { ClientError } from "#client";
import { parseAmount } from "../../src/library/amounts.ts";
import type { Client, ShieldedAccount } from "../../src/library/types.ts";
import { createClient } from "../../src/library/create-client.ts";
import { accountFromPhrase, createPhrase } from "../../src/library/keys.ts";
import type { Account } from "#tx";
import { FakeChain } from "../client/a-chain.ts";
import { FakePool, standInProver } from "../client/a-pool.ts";

const pyr = parseAmount("1pyr");
const fee = parseAmount("0.0005pyr");

describe("private payments in pyralog-network/client", () => {
  let cacheDirectory = "";
  let chain: FakeChain;
  let pool: FakePool;
  let client: Client;
  let bobInPublic: Account;
  let alice: ShieldedAccount;
  let bob: ShieldedAccount;

  beforeEach(async () => {
    cacheDirectory = mkdtempSync(join(tmpdir(), "pyralog-cache-"));
    chain = new FakeChain();
    pool = new FakePool(chain);
    client = await createClient(pool, standInProver);
    const aliceInPublic = await accountFromPhrase(createPhrase());
    bobInPublic = await accountFromPhrase(createPhrase());
    chain.fund(aliceInPublic.address, 10n * pyr);
    alice = await client.shielded(aliceInPublic, { cacheDirectory });
    bob = await client.shielded(bobInPublic, { cacheDirectory });
  });

  afterEach(() => {
    mock.restoreAll();
    rmSync(cacheDirectory, { recursive: true });
  });

  it("deposits, pays and withdraws, with a scan for each account in the cache", async () => {
    await alice.deposit(5n * pyr);
    await alice.pay({ to: bob.address, amount: 2n * pyr, memo: "invoice" });
    await bob.withdraw({ to: bobInPublic.address, amount: pyr });
    assert.deepEqual([await alice.balance(), await bob.balance()], [3n * pyr - fee, pyr - fee]);
    assert.equal(await client.balance(bobInPublic.address), pyr);
    assert.equal(readdirSync(join(cacheDirectory, "shield")).length, 2);
  });

  it("makes concurrent payments from one note in turn, also after one that fails", async () => {
    await alice.deposit(5n * pyr);
    const amounts = [pyr, 9n * pyr, pyr];
    const results = await Promise.allSettled(
      amounts.map((amount) => alice.pay({ to: bob.address, amount })),
    );
    const codes = results.map((result) => (result.status === "rejected" ? result.reason.code : ""));
    assert.deepEqual(codes, ["", "FUNDS_INSUFFICIENT", ""]);
    assert.equal(await bob.balance(), 2n * pyr);
  });

  it("lists notes and payments, for a viewing key too, and shows one payment by a receipt", async () => {
    await alice.deposit(5n * pyr);
    await alice.pay({ to: bob.address, amount: 2n * pyr, memo: "invoice" });
    const view = await client.viewShielded(alice.viewingKey(), { cacheDirectory });
    const { notes, payments } = await view.history();
    assert.deepEqual(
      notes.map(({ amount, spentAt }) => [amount, spentAt !== undefined]),
      [
        [5n * pyr, true],
        [3n * pyr - fee, false],
      ],
    );
    const [paid] = payments;
    assert.deepEqual([paid.to, paid.amount, paid.memo], [bob.address, 2n * pyr, "invoice"]);
    assert.deepEqual(await client.verifyReceipt(await alice.receipt(paid.number)), paid);
    await assert.rejects(bob.receipt(paid.number), { code: "USAGE" });
  });

  it("pays its maximum and no more, for the fee that it asked to confirm", async () => {
    for (const amount of [pyr, pyr, pyr, fee / 2n]) await alice.deposit(amount);
    const [to, amount] = [bob.address, await alice.maxPayment()];
    await assert.rejects(alice.pay({ to, amount: amount + 1n }), { code: "FUNDS_INSUFFICIENT" });
    const lack = await alice.pay({ to, amount: amount + 1n }).catch(explainError);
    assert.equal(lack, "The private balance does not cover the amount and the fees.");
    await assert.rejects(alice.pay({ to, amount, confirm: () => false }), {
      code: "REFUSED_BY_USER",
    });
    const confirm = mock.fn(() => true);
    await alice.pay({ to, amount, confirm });
    assert.deepEqual(confirm.mock.calls[0].arguments, [{ fee: 3n * pyr - amount, merges: 1 }]);
  });

  it("deposits from another account's coins, and reports progress", async () => {
    const [payer, stages] = [await accountFromPhrase(createPhrase()), []];
    chain.fund(payer.address, 2n * pyr);
    const onProgress = ({ stage }) => stages.push(stage);
    await (await client.shielded(bobInPublic, { cacheDirectory, payer, onProgress })).deposit(pyr);
    assert.equal(await bob.balance(), pyr);
    assert.equal(stages.at(-1), "Sending");
  });

  it("merges notes where two do not cover the payment", async () => {
    for (const amount of [pyr, pyr, pyr]) await alice.deposit(amount);
    await alice.pay({ to: bob.address, amount: 3n * pyr - 2n * fee });
    assert.deepEqual([await alice.balance(), await bob.balance()], [0n, 3n * pyr - 2n * fee]);
  });

  it("tells a pending merge, after which nothing was paid, from a pending payment", async () => {
    for (const amount of [pyr, pyr, pyr]) await alice.deposit(amount);
    const call = pool.call.bind(pool);
    let nowMs = 0;
    mock.method(performance, "now", () => nowMs);
    const hiding = mock.method(pool, "call", (...args: Parameters<typeof call>) => {
      if (args[0] !== "tx") return call(...args);
      nowMs += 61_000;
      return Promise.reject(new ClientError({ code: "RPC_REFUSED", message: "tx not found" }));
    });
    const payment = { to: bob.address, amount: 2n * pyr + 1n };
    await assert.rejects(alice.pay(payment), { code: "MERGE_NOT_FINAL" });
    assert.equal(await bob.balance(), 0n);
    const [pending] = await Promise.allSettled([alice.pay(payment)]);
    assert.ok(pending.status === "rejected");
    assert.equal(pending.reason.code, "NOT_FINAL");
    hiding.mock.restore();
    await client.wait(pending.reason.facts.hash);
    assert.equal(await bob.balance(), payment.amount);
  });

  it("refuses bad input before anything is sent", async () => {
    const to = bob.address;
    const odd = JSON.parse('{ "amount": 1, "account": {} }');
    await assert.rejects(client.shielded(odd.account), { code: "ACCOUNT_INVALID" });
    await assert.rejects(alice.deposit(0n), { code: "AMOUNT_INVALID" });
    await assert.rejects(alice.deposit(11n * pyr), { code: "FUNDS_INSUFFICIENT" });
    await assert.rejects(alice.pay({ to, amount: odd.amount }), { code: "AMOUNT_INVALID" });
    await assert.rejects(alice.pay({ to, amount: 1n, memo: "m".repeat(999) }), { code: "USAGE" });
    await assert.rejects(alice.pay({ to: createPhrase(), amount: 1n }), { code: "SECRET_TYPED" });
    await assert.rejects(alice.pay({ to: bobInPublic.address, amount: 1n }), {
      code: "SHIELDED_ADDRESS_INVALID",
    });
    await assert.rejects(alice.withdraw({ to, amount: 1n }), { code: "ADDRESS_INVALID" });
    assert.ok(!chain.asked.includes("broadcast_tx_sync"));
  });
});
