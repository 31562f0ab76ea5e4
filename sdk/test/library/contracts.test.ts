import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { before, describe, it } from "mocha";
import type { Contracts } from "../../src/library/types.ts";
import { aHolder, type Holder } from "./a-holder.ts";

const artifact = new URL("../../../node/test/api/ethereum/token.json", import.meta.url);
const { abi, bytecode } = JSON.parse(readFileSync(artifact, "utf8"));
/** Answers every call with 32 zero bytes, which is `false`. */
const refusing = "0x6005600c60003960056000f360206000f3";

describe("the contracts of pyralog-network/client", () => {
  let holder: Holder;
  let contracts: Contracts;
  let token = "";

  before(async () => {
    holder = await aHolder();
    contracts = await holder.client.contracts();
    const args = ["Test", "TST", 1000n];
    ({ address: token } = await contracts.deploy({ from: holder.alice, abi, bytecode, args }));
  });

  it("send a token, and decode the call and its event", async () => {
    const { alice: from, poor } = holder;
    const { hash, events } = await contracts.sendToken({
      from,
      token,
      to: poor.address,
      amount: 5n,
    });
    assert.deepEqual(
      [events[0]?.decoded?.name, events[0]?.decoded?.args[2]?.value],
      ["Transfer", 5n],
    );
    assert.equal((await contracts.decode(hash)).call?.name, "transfer");
    assert.equal(await contracts.tokenBalance({ token, owner: poor.address }), 5n);
    assert.equal((await contracts.token(token))?.symbol, "TST");
    assert.equal(await contracts.call({ address: token, abi, method: "totalSupply" }), 1000n);
  });

  it("show in the history of both sides, with the fee that was paid", async () => {
    const { alice, poor, client } = holder;
    const [got] = (await client.history(poor.address)).entries;
    assert.match(got?.summary ?? "", new RegExp(`^sends 5 units of the token ${token} to 0x`));
    assert.deepEqual(got?.movements, [
      { kind: "token", amount: 5n, denom: token, counterparty: alice.address },
    ]);
    const moved = (await client.history(alice.address)).entries.flatMap((one) => one.movements);
    const sumOf = (denom: string) =>
      moved.reduce((sum, one) => sum + (one.denom === denom ? one.amount : 0n), 0n);
    const balance = await client.balance(alice.address);
    assert.deepEqual([sumOf("apyr"), sumOf(token)], [balance - 10n ** 21n, 995n]);
  });

  it("send nothing that would fail, or that the caller did not mean", async () => {
    const { bob: from, alice, client } = holder;
    const { address: liar } = await contracts.deploy({ from, abi: [], bytecode: refusing });
    const balance = await client.balance(from.address);
    const transfer = { from, address: token, abi, method: "transfer", args: [alice.address, 0n] };
    const refusals = [
      ["CALL_FAILED", { args: [alice.address, 1n] }],
      ["USAGE", { args: [alice.address, 2 ** 60] }],
      ["USAGE", { args: [alice.address, undefined] }],
      ["USAGE", { args: [alice.address, -1n] }],
      ["USAGE", { method: "totalSupply", args: [] }],
      ["USAGE", { memo: "lost" }],
      ["USAGE", { feeGranter: alice.address }],
      ["CONTRACT_UNKNOWN", { address: alice.address }],
      ["REFUSED_BY_USER", { confirm: () => false }],
    ] as const;
    for (const [code, change] of refusals) {
      await assert.rejects(contracts.send({ ...transfer, ...change }), { code });
    }
    const payment = { from, token: liar, to: alice.address, amount: 1n };
    await assert.rejects(contracts.sendToken(payment), { code: "CALL_FAILED" });
    assert.equal(await client.balance(from.address), balance);
  });
});
