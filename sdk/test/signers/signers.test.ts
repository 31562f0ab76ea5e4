import assert from "node:assert/strict";
import { Secp256k1Wallet } from "@cosmjs/amino";
import { DirectSecp256k1Wallet } from "@cosmjs/proto-signing";
import { beforeEach, describe, it } from "mocha";
import { authInfoWire, txBodyWire } from "@pyralog/chain/codec";
import { stakingWires } from "@pyralog/governance/staking";
import { contextOf, spelled } from "#context";
import { Account, operatorAddress, prepare } from "#tx";
import { parseAmount } from "../../src/library/amounts.ts";
import { createClient } from "../../src/library/create-client.ts";
import {
  accountFromEthereum,
  accountFromKeplr,
  accountFromSecretKey,
  accountFromSigner,
} from "../../src/library/keys.ts";
import { WholeChain } from "../client/a-whole-chain.ts";

const amount = parseAmount("1pyr");
const secret = new Uint8Array(32).fill(7);
const modes = { direct: DirectSecp256k1Wallet, amino: Secp256k1Wallet };

/** Applies a wallet's edits to the document that it is asked to sign. */
function edited(doc, { memo, granter, sequence, msgs }) {
  if ("msgs" in doc) {
    const fee = { ...doc.fee, ...(granter !== undefined && { granter }) };
    const rest = { memo: memo ?? doc.memo, sequence: String(sequence ?? doc.sequence) };
    return { ...doc, ...rest, fee, msgs: msgs?.(doc.msgs) ?? doc.msgs };
  }
  const [body, info] = [txBodyWire.decode(doc.bodyBytes), authInfoWire.decode(doc.authInfoBytes)];
  const messages = msgs?.(body.messages) ?? body.messages;
  const signerInfos = info.signerInfos.map((one) => ({
    ...one,
    ...(sequence !== undefined && { sequence }),
  }));
  const fee = { ...info.fee, ...(granter !== undefined && { granter }) };
  return {
    ...doc,
    bodyBytes: txBodyWire.encode({ ...body, messages, memo: memo ?? body.memo }),
    authInfoBytes: authInfoWire.encode({ ...info, signerInfos, fee }),
  };
}

for (const [mode, wallet] of Object.entries(modes)) {
  describe(`a signer of CosmJS in ${mode} mode`, () => {
    let signer, from, other, chain, client;
    beforeEach(async () => {
      signer = await wallet.fromKey(secret, "pyr");
      [from, other] = [
        await accountFromSigner(signer),
        await accountFromSecretKey("08".repeat(32)),
      ];
      chain = new WholeChain([from.address, other.address]);
      client = await createClient(chain);
    });

    it("makes two transactions of two equal payments at once", async () => {
      const before = await client.balance(other.address);
      const pay = () => client.pay({ from, to: other.address, amount, memo: "<é>" });
      const [first, second] = await Promise.all([pay(), pay()]);
      assert.notEqual(first.hash, second.hash);
      assert.equal(await client.balance(other.address), before + 2n * amount);
    });

    it("delegates, for the fee that it announced", async () => {
      const context = contextOf(chain);
      const { delegateWire } = stakingWires;
      const value = delegateWire.encode({
        delegatorAddress: from.address,
        validatorAddress: operatorAddress(Account.bytesOf(other), await context.chain()),
        amount: { denom: "apyr", amount: String(amount) },
      });
      const messages = [{ typeUrl: `/${delegateWire.name}`, value }];
      const before = await client.balance(from.address);
      const { fee, send } = await prepare(context, { from, messages, spent: [] });
      await send();
      assert.equal(await client.balance(from.address), before - amount - fee[0].amount);
    });

    it("SIGNER_REFUSED: the user says no, and the next payment still works", async () => {
      const method = mode === "direct" ? "signDirect" : "signAmino";
      const payment = { from, to: other.address, amount };
      signer[method] = () => Promise.reject(new Error("Request rejected"));
      await assert.rejects(client.pay(payment), { code: "SIGNER_REFUSED", message: /rejected/ });
      delete signer[method];
      await client.pay(payment);
    });

    it("sends an edited memo, but no other payment than it was asked for", async () => {
      const method = mode === "direct" ? "signDirect" : "signAmino";
      const sign = signer[method].bind(signer);
      const payWith = (signing) => {
        signer[method] = signing;
        return client.pay({ from, to: other.address, amount });
      };
      const editing = (edits) => (address, doc) => sign(address, edited(doc, edits));
      const before = await client.balance(other.address);
      for (const signing of [
        editing({ granter: other.address }),
        editing({ sequence: 9n }),
        async () => ({}),
        async (address, doc) => ({ ...(await sign(address, doc)), signature: { signature: "" } }),
      ]) {
        await assert.rejects(payWith(signing), { code: "SIGNER_REFUSED", message: /nothing was/ });
      }
      await assert.rejects(payWith(editing({ msgs: (all) => [...all, ...all] })), {
        code: mode === "direct" ? "SIGNER_REFUSED" : "TX_REFUSED",
      });
      await payWith(editing({ memo: "typed in the wallet" }));
      assert.equal(await client.balance(other.address), before + amount);
    });

    it("SIGNER_UNSUPPORTED: notes need a secret key, and an address must be the signer's", async () => {
      await assert.rejects(client.shielded(from), { code: "SIGNER_UNSUPPORTED" });
      await assert.rejects(accountFromSigner(signer, other.address), {
        code: "SIGNER_UNSUPPORTED",
      });
    });
  });
}

describe("a chain with another address prefix", () => {
  it("takes the payments of every kind of account", async () => {
    const own = await accountFromSecretKey("08".repeat(32));
    const outside = await accountFromSigner(await DirectSecp256k1Wallet.fromKey(secret, "acme"));
    const addresses = [own, outside].map((one) => spelled(Account.bytesOf(one), "acme").address);
    const client = await createClient(new WholeChain(addresses));
    await client.pay({ from: own, to: addresses[1], amount });
    await client.pay({ from: outside, to: addresses[0], amount });
  });
});

describe("a wallet extension", () => {
  it("SIGNER_UNSUPPORTED: it is not installed", async () => {
    const missing = { code: "SIGNER_UNSUPPORTED", message: /not installed/ };
    await assert.rejects(accountFromKeplr(undefined, "any"), missing);
    await assert.rejects(accountFromEthereum(undefined), missing);
  });

  it("tells a user's refusal from a failure after which the payment may be made", async () => {
    const answers = { eth_requestAccounts: [`0x${"ab".repeat(20)}`], eth_estimateGas: "0x5208" };
    let failure;
    const from = await accountFromEthereum({
      request: async ({ method }) =>
        method === "eth_sendTransaction" ? Promise.reject(failure) : (answers[method] ?? "0x1"),
    });
    const other = await accountFromSecretKey("08".repeat(32));
    const client = await createClient(new WholeChain([from.address, other.address], { evm: {} }));
    for (const [code, told] of [
      [4001, "SIGNER_REFUSED"],
      [-32_603, "ANSWER_LOST"],
    ]) {
      failure = { code, message: "no" };
      await assert.rejects(client.pay({ from, to: other.address, amount }), { code: told });
    }
  });

  it("SIGNER_UNSUPPORTED: Ethereum has no memo, and no Cosmos message", async () => {
    const from = await accountFromEthereum({ request: async () => [`0x${"ab".repeat(20)}`] });
    const other = await accountFromSecretKey("08".repeat(32));
    const chain = new WholeChain([from.address, other.address]);
    const payment = { from, to: other.address, amount, memo: "rent" };
    const refusal = { code: "SIGNER_UNSUPPORTED" };
    await assert.rejects((await createClient(chain)).pay(payment), refusal);
    await assert.rejects(prepare(contextOf(chain), { from, messages: [], spent: [] }), refusal);
  });
});
