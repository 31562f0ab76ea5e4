import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { alice, bob, carol, coins, funds, type AnyMessage } from "@pyralog/testnet/kit";
import { checkCarriedOver } from "../../../../governance/test/carried-over.ts";
import { allow, basic, exec, generic, grant } from "../../../../governance/test/grants/granting.ts";
import { AcrossChain, agentOf, aPart } from "./an-across-chain.ts";

const price = 10n ** 9n;
/** Of each transaction that `does` sends. */
const txFee = 2_000_000n * price;
const agent = agentOf("op0");
const alone = { parts: [aPart("op0")], payments: [] };
const withDefaults = (): AcrossChain => new AcrossChain({ params: { answer_gas: "300000" } });

/** Gives the gas that it used. */
function sends(
  { staked }: AcrossChain,
  sent: { readonly message: AnyMessage; readonly gas: bigint; readonly fee: bigint },
): bigint {
  const { message, gas, fee } = sent;
  const sequences = [staked.chain.account(agent).sequence];
  const parts = { messages: [message], signers: [agent], sequences, gas, fee: coins(fee) };
  const [result] = staked.block({ txs: [staked.chain.tx(parts)] }).txResults;
  assert.equal(result?.log, "");
  return result.gasUsed;
}

describe("the refund of an answer's fee", () => {
  it("covers the fee of a node's answer of any size, and the sender pays just that", () => {
    for (const bytes of [0, 100, 16_384]) {
      const across = withDefaults();
      const { chain } = across.staked;
      const answer = (id: bigint): AnyMessage =>
        across.answer("op0", { id, sealedReads: new Uint8Array(bytes).fill(1) });
      const used = sends(across, {
        message: answer(across.submit(alone)),
        gas: 2_000_000n,
        fee: txFee,
      });
      const [agentHad, senderHad] = [chain.balance(agent), chain.balance(alice)];
      // As a node sets its gas limit.
      const gas = (used * 14n) / 10n;
      sends(across, { message: answer(across.submit(alone)), gas, fee: gas * price });
      assert.equal(chain.balance(agent), agentHad);
      assert.equal(chain.balance(alice), senderHad - txFee - gas * price);
    }
  });

  it("is never above the fee, takes no sender beyond its cap, and loses no coin", () => {
    const sizes = fc.tuple(fc.nat(2_000), fc.nat(2_000));
    fc.assert(
      fc.property(sizes, fc.bigInt(500_000n * price, txFee), (bytes, fee) => {
        const across = withDefaults();
        const { chain } = across.staked;
        across.submit(alone);
        across.staked.does(bob, across.submission({ ...alone, sender: bob.address }));
        const answers = bytes.map((length, index) => ({
          id: BigInt(index + 1),
          sealedReads: new Uint8Array(length),
        }));
        sends(across, { message: across.answer("op0", ...answers), gas: 500_000n, fee });
        const caps = bytes.map((length) => (300_000n + 60n * BigInt(length)) * price);
        const paid = [alice, bob].map((sender) => funds - txFee - chain.balance(sender));
        const refund = chain.balance(agent) - funds + fee;
        assert.ok(paid.every((amount, index) => amount >= 0n && amount <= (caps[index] ?? 0n)));
        assert.equal(sum(paid), refund);
        assert.equal(refund, fee < sum(caps) ? fee : sum(caps));
      }),
      { numRuns: 10 },
    );
  });

  it("goes to a fee granter or a grantee that paid, and never enriches the agent", () => {
    const across = withDefaults();
    const { staked } = across;
    const { chain } = staked;
    const answer = (): AnyMessage => across.answer("op0", { id: across.submit(alone) });
    const [first, second] = [answer(), answer()];
    staked.does(carol, allow([carol, agent], basic()));
    staked.does(agent, grant([agent, bob], generic(first.typeUrl)));
    const balances = (): bigint[] => [agent, bob, carol].map((one) => chain.balance(one));
    const before = balances();
    for (const { signer, message, granter } of [
      { signer: agent, message: first, granter: carol.address },
      { signer: bob, message: exec(bob, second), granter: "" },
    ]) {
      const tx = chain.tx({
        messages: [message],
        signers: [signer],
        sequences: [chain.account(signer).sequence],
        gas: 300_000n,
        fee: coins(300_000n * price),
        granter,
      });
      assert.equal(staked.block({ txs: [tx] }).txResults[0]?.log, "");
      assert.deepEqual(balances(), before);
    }
  });

  it("is the fixed amount until the upgrade hardening, and bounded by an earlier deposit after it", () => {
    const across = new AcrossChain({ hardeningAt: 5n });
    const { chain } = across.staked;
    const refundOf = (id: bigint): bigint => {
      const before = chain.balance(agent);
      across.answers("op0", { id });
      return (chain.balance(agent) - before + txFee) / price;
    };
    const [first, second] = [across.submit(alone), across.submit(alone)];
    assert.equal(chain.balance(alice), funds - 2n * txFee - 200_000n * price);
    assert.deepEqual([refundOf(first), refundOf(second)], [100_000n, 100_000n]);
    assert.equal(refundOf(across.submit(alone)), 300_000n);
    checkCarriedOver(across.staked);
  });
});

function sum(amounts: readonly bigint[]): bigint {
  return amounts.reduce((total, amount) => total + amount, 0n);
}
