import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { alice, aminoSigner, bob, carol, sendMessage } from "@pyralog/testnet/kit";
import { explainError } from "#actions";
import { accountFromSigner } from "#signers";
import { wordsOf } from "#words";
import { exec } from "../../../governance/test/grants/granting.ts";
import { createClient } from "../../src/library/create-client.ts";
import { accountFromPhrase, createPhrase } from "../../src/library/keys.ts";
import { WholeChain } from "../client/a-whole-chain.ts";

describe("client.grants()", () => {
  it("lets an account without coins pay for another, with sponsored fees", async () => {
    const phrase = createPhrase();
    const [from, user] = [await accountFromPhrase(phrase), await accountFromPhrase(phrase, 1)];
    const client = await createClient(new WholeChain([from.address, alice.address]));
    const grants = await client.grants();
    const [toUser, expires] = [{ from, grantee: user.address }, new Date("2099-01-01")];
    await grants.grantFees({ ...toUser, limit: 10n ** 17n, expires });
    await grants.grant({ ...toUser, permission: "send", limit: 10n });
    const acting = { from: user, feeGranter: from.address, onBehalfOf: from.address };
    await client.pay({ ...acting, to: bob.address, amount: 3n });
    const send = { "@type": "/cosmos.bank.v1beta1.MsgSend", from_address: from.address };
    const amount = [{ denom: "apyr", amount: "4" }];
    await grants.execute({ ...acting, messages: [{ ...send, to_address: bob.address, amount }] });
    assert.deepEqual(
      [await client.balance(bob.address), await client.balance(user.address)],
      [7n, 0n],
    );
    assert.deepEqual(
      (await grants.list(user.address)).map(({ limit }) => limit),
      [3n],
    );
    const [allowance] = await grants.allowances(from.address);
    assert.deepEqual(allowance?.expires, expires);
    assert.ok((allowance?.limit ?? 10n ** 17n) < 10n ** 17n);
    await grants.revoke({ ...toUser, permission: "send" });
    await grants.revokeFees(toUser);
    assert.deepEqual(await grants.list(user.address), []);
    await assert.rejects(
      client.pay({ ...acting, to: bob.address, amount: 1n }),
      /fee-grant not found/,
    );
  });

  it("refuses an account where an address belongs", async () => {
    const from = await accountFromPhrase(createPhrase());
    const client = await createClient(new WholeChain([from.address, alice.address]));
    const grants = await client.grants();
    const refusal = { code: "USAGE", message: /an address is a string/ };
    await assert.rejects(grants.allowances(from), refusal);
    await assert.rejects(grants.grantFees({ from }), refusal);
    await assert.rejects(client.pay({ from, to: from, amount: 1n }), refusal);
    await assert.rejects(
      client.pay({ from, to: bob.address, amount: 1n, feeGranter: from }),
      refusal,
    );
  });

  it("lets a sponsored account pay all that it has", async () => {
    const phrase = createPhrase();
    const [from, user] = [await accountFromPhrase(phrase), await accountFromPhrase(phrase, 1)];
    const client = await createClient(new WholeChain([from.address, alice.address]));
    await (await client.grants()).grantFees({ from, grantee: user.address });
    await client.pay({ from, to: user.address, amount: 9n });
    const payment = { from: user, to: bob.address, feeGranter: from.address };
    await client.pay({ ...payment, amount: await client.maxPayment(payment) });
    assert.equal(await client.balance(bob.address), 9n);
  });

  it("explains in a sentence which grant is missing", async () => {
    const phrase = createPhrase();
    const [from, user] = [await accountFromPhrase(phrase), await accountFromPhrase(phrase, 1)];
    const client = await createClient(new WholeChain([from.address, alice.address]));
    const grants = await client.grants();
    const toUser = { from, grantee: user.address };
    const payment = { from: user, onBehalfOf: from.address, to: bob.address, amount: 1n };
    const pay = (): Promise<unknown> =>
      client.pay({ ...payment, feeGranter: from.address }).catch(explainError);
    const ended = "The sponsor's allowance was not granted, or has ended.";
    assert.equal(await pay(), ended);
    await grants.grantFees({ ...toUser, limit: 5n });
    assert.equal(await pay(), "That permission was not granted, or has ended.");
    await grants.grant({ ...toUser, permission: "send", limit: 10n });
    assert.equal(await pay(), "The fee is more than is left of the sponsor's allowance.");
    await grants.revokeFees(toUser);
    assert.equal(await pay(), ended);
    await grants.grantFees({ ...toUser, messages: ["vote"] });
    assert.equal(await pay(), "The sponsor does not pay for this kind of transaction.");
    assert.match(await client.pay(payment).catch(explainError), /has no coins for the fee\.$/);
  });
});

describe("a signer of amino JSON", () => {
  it("grants, and executes with a sponsored fee", async () => {
    const client = await createClient(new WholeChain([alice.address, carol.address]));
    const from = await accountFromSigner(aminoSigner(alice));
    const user = await accountFromSigner(aminoSigner(bob));
    const grants = await client.grants();
    await grants.grantFees({ from, grantee: bob.address });
    await grants.grant({ from, grantee: bob.address, permission: "delegate", allow: ["c1"] });
    const acting = { from: user, feeGranter: alice.address, onBehalfOf: alice.address };
    await (await client.staking()).delegate({ ...acting, validator: "c1", amount: 5n });
    assert.equal(await client.balance(bob.address), 0n);
  });
});

describe("MsgExec in words", () => {
  const speaker = { amount: ({ amount }: { amount: bigint }): string => `${amount} coins` };
  const sending = sendMessage(alice, { to: carol });

  it("names the account that acts", () => {
    const words = `on behalf of ${alice.address}, sends 5 coins to ${carol.address}`;
    assert.equal(wordsOf(exec(bob, sending), speaker), words);
  });

  it("stops at a depth that the chain refuses", () => {
    const deep = Array.from({ length: 50 }).reduce(
      (inner: typeof sending) => exec(bob, inner),
      sending,
    );
    assert.match(wordsOf(deep, speaker), /more deeply nested messages$/);
  });
});
