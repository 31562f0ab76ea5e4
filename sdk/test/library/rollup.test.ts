import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, it } from "mocha";
import { explainError } from "../../src/library/client.ts";
import { createClient } from "../../src/library/create-client.ts";
import { accountFromPhrase, createPhrase } from "../../src/library/keys.ts";
import { payer, RollupChain } from "../client/a-rollup.ts";

describe("the rollup in pyralog-network/client", () => {
  it("finds and withdraws coins in an older rollup, and pays no contract", async () => {
    const cacheDirectory = mkdtempSync(join(tmpdir(), "pyralog-cache-"));
    const account = await accountFromPhrase(createPhrase());
    const node = new RollupChain([account.address], { rollups: [{}, {}] });
    await node.startSequencer();
    try {
      const client = await createClient(node);
      await (await client.rollup(account, { cacheDirectory, id: 1 })).deposit(100n);
      const rollup = await client.rollup(account, { cacheDirectory });
      await rollup.withdraw(30n);
      const found = (await rollup.balances()).map(({ id, balance }) => [id, balance]);
      assert.deepEqual(found, [
        [2, 0n],
        [1, 70n],
      ]);
      assert.deepEqual(
        await client.rollupBalances(account.address, { cacheDirectory }),
        await rollup.balances(),
      );
      const lacking = await rollup
        .pay({ to: payer.address, amount: 1n })
        .then(() => "", explainError);
      assert.match(lacking, / also has 0\.0+7 PYR in rollup 1\.$/);
      const to = "0x4e59b44847b379578588920cA78FbF26c0B4956C";
      await assert.rejects(rollup.pay({ to, amount: 1n }), { code: "RECIPIENT_CANNOT_PAY" });
    } finally {
      await node.stopSequencer();
      rmSync(cacheDirectory, { recursive: true });
    }
  });

  it("lets a payee without public coins take the maximum, at the fee that was confirmed", async () => {
    const cacheDirectory = mkdtempSync(join(tmpdir(), "pyralog-cache-"));
    const phrase = createPhrase();
    const [rich, payee] = [await accountFromPhrase(phrase), await accountFromPhrase(phrase, 1)];
    const node = new RollupChain([rich.address]);
    await node.startSequencer({ operationFee: 5n });
    try {
      const client = await createClient(node);
      const paying = await client.rollup(rich, { cacheDirectory });
      const most = await paying.maxDeposit();
      await assert.rejects(paying.deposit(most, { confirm: () => false }), {
        code: "REFUSED_BY_USER",
      });
      await paying.deposit(most);
      assert.ok((await client.balance(rich.address)) < 10n ** 15n);
      const paid = await paying.maxPayment();
      await paying.pay({ to: payee.address, amount: paid });
      const own = await client.rollup(payee, { cacheDirectory });
      const [amount, fees] = [await own.maxPayment(), [0n]];
      await own.withdraw(amount, { confirm: ({ fee }) => fees.push(fee) > 0 });
      assert.deepEqual([await client.balance(payee.address), fees[1]], [amount, paid - amount]);
      assert.deepEqual([await paying.balance(), await own.maxPayment()], [0n, 0n]);
    } finally {
      await node.stopSequencer();
      rmSync(cacheDirectory, { recursive: true });
    }
  });

  it("deposits, pays, withdraws, rebuilds and exits", async () => {
    const cacheDirectory = mkdtempSync(join(tmpdir(), "pyralog-cache-"));
    const account = await accountFromPhrase(createPhrase());
    const node = new RollupChain([account.address]);
    await node.startSequencer();
    try {
      const rollup = await (await createClient(node)).rollup(account, { cacheDirectory, fee: 1n });
      assert.equal((await rollup.deposit(100n)).status, "final");
      const paid = await rollup.pay({ to: payer.address, amount: 30n }, { wait: false });
      assert.deepEqual([paid.status, paid.fee], ["accepted", 1n]);
      assert.equal((await rollup.withdraw(20n)).status, "final");
      assert.equal((await rollup.operation(paid.hash)).status, "final");
      assert.equal(await rollup.balance(), 48n);
      await assert.rejects(rollup.withdraw(48n), { code: "FUNDS_INSUFFICIENT" });
      await assert.rejects(rollup.deposit(0n), { code: "AMOUNT_INVALID" });
      assert.deepEqual(await rollup.exit(), { status: "final", paid: 48n });
      assert.equal((await rollup.rebuild()).root, (await rollup.status()).root);
    } finally {
      await node.stopSequencer();
      rmSync(cacheDirectory, { recursive: true });
    }
  });
});
