/** The events by which an account's history finds Ethereum transactions. */
import assert from "node:assert/strict";
import { before, describe, it } from "mocha";
import { bytesFromHex } from "@pyralog/chain/base";
import { bob, carol } from "@pyralog/testnet/kit";
import { addressOf, baseFee, ContractChain, type Sent } from "./contract-chain.ts";

/** Each takes an address as its data. */
const forward = "60006000600060003460003560601c5af1";
const code = { forward, undo: `${forward}60006000fd`, destruct: "60003560601cff" };

describe("the events of an Ethereum transaction", () => {
  let chain: ContractChain;
  before(async () => {
    chain = await ContractChain.begin();
  });

  async function historyOf(sent: Sent) {
    const [{ events }] = await chain.block(await chain.sign(sent));
    const of = (wanted: string) =>
      events
        .filter(({ type }) => type === wanted)
        .map(({ attributes }) => Object.fromEntries(attributes.map((one) => [one.key, one.value])));
    assert.deepEqual(
      of("message").map(({ sender }) => sender),
      [carol.address],
    );
    return of("transfer").map(({ sender, recipient, amount }) => [sender, recipient, amount]);
  }

  it("name payer and payee, also where the amount equals the prepaid gas", async () => {
    for (const value of [5n, 21_000n * baseFee]) {
      const paid = await historyOf({ to: addressOf(bob), value, gasLimit: 21_000n });
      assert.deepEqual(paid, [[carol.address, bob.address, `${value}apyr`]]);
    }
  });

  it("name the contract that is called with data, even if the call logs nothing", async () => {
    const to = await chain.deploy("00");
    const called = async (sent: Sent) => {
      const [{ events }] = await chain.block(await chain.sign(sent));
      const calls = events.filter(({ type }) => type === "ethereum_call");
      return calls.map(({ attributes }) => attributes[0]?.value);
    };
    assert.deepEqual(await called({ to, data: "0x01" }), [to.toLowerCase()]);
    assert.deepEqual(await called({ to: addressOf(bob), value: 1n }), []);
  });

  it("name no payment for gas", async () => {
    assert.deepEqual(await historyOf({ to: addressOf(bob), maxPriorityFeePerGas: 3n }), []);
  });

  for (const name of ["forward", "destruct"]) {
    it(`name the payee of a contract (${name})`, async () => {
      const to = await chain.deploy(code[name]);
      const contract = chain.text(bytesFromHex(to.slice(2).toLowerCase()));
      assert.deepEqual(await historyOf({ to, value: 9n, data: addressOf(bob) }), [
        [carol.address, contract, "9apyr"],
        [contract, bob.address, "9apyr"],
      ]);
    });
  }

  it("name the signer alone where it fails", async () => {
    const to = await chain.deploy(code.undo);
    assert.deepEqual(await historyOf({ to, value: 9n, data: addressOf(bob) }), []);
  });
});
