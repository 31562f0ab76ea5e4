import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, it } from "mocha";
import { parseAmount } from "../../src/library/amounts.ts";
import type { Client, ShieldedAccount } from "../../src/library/client.ts";
import { createClient } from "../../src/library/create-client.ts";
import { accountFromPhrase, createPhrase, type Account } from "../../src/library/keys.ts";
import { FakeChain } from "../client/a-chain.ts";
import { FakePool, standInProver } from "../client/a-pool.ts";

const pyr = parseAmount("1pyr");
const fee = parseAmount("0.0005pyr");

describe("private payments in pyralog-network/client", () => {
  let cacheDirectory = "";
  let chain: FakeChain;
  let client: Client;
  let bobInPublic: Account;
  let alice: ShieldedAccount;
  let bob: ShieldedAccount;

  beforeEach(async () => {
    cacheDirectory = mkdtempSync(join(tmpdir(), "pyralog-cache-"));
    chain = new FakeChain();
    client = await createClient(new FakePool(chain), standInProver);
    const aliceInPublic = await accountFromPhrase(createPhrase());
    bobInPublic = await accountFromPhrase(createPhrase());
    chain.fund(aliceInPublic.address, 10n * pyr);
    alice = await client.shielded(aliceInPublic, { cacheDirectory });
    bob = await client.shielded(bobInPublic, { cacheDirectory });
  });

  afterEach(() => rmSync(cacheDirectory, { recursive: true }));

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

  it("merges notes where two do not cover the payment", async () => {
    for (const amount of [pyr, pyr, pyr]) await alice.deposit(amount);
    await alice.pay({ to: bob.address, amount: 3n * pyr - 2n * fee });
    assert.deepEqual([await alice.balance(), await bob.balance()], [0n, 3n * pyr - 2n * fee]);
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
