import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { finish } from "@pyralog/chain/base";
import { moduleAddress } from "@pyralog/chain/execution";
import { bech32FromBytes } from "@pyralog/chain/crypto";
import { aPerson, Chain, genesisParts } from "@pyralog/testnet/kit";
import { validatorAddress } from "@pyralog/chain/types";
import { StakedChain } from "./a-staked-chain.ts";
import { checkCarriedOver } from "./carried-over.ts";

const mint = { params: { inflation_min: "0", inflation_max: "0" }, block_reward: "50" };

/** What the account gains by one block of this proposer. */
function gain(account, { proposerAddress, sections = { mint } }) {
  const chain = new Chain({ sections });
  chain.block();
  const address = bech32FromBytes({ prefix: "pyr", bytes: account });
  const before = chain.balance(address);
  const decidedLastCommit = { round: 0, votes: [] };
  const request = { ...chain.blockRequest([]), proposerAddress, decidedLastCommit };
  finish(chain.application.finalizeBlock(request));
  chain.commit();
  return chain.balance(address) - before;
}

describe("the block reward", () => {
  const miner = aPerson("miner").bytes;

  it("goes to the miner's account, if genesis sets one", () => {
    assert.equal(gain(miner, { proposerAddress: miner }), 50n);
    assert.equal(gain(miner, { proposerAddress: miner, sections: {} }), 0n);
  });

  it("goes to the operator of a validator that mines with its consensus address", () => {
    const [{ operator, publicKey }] = genesisParts().validators;
    const proposerAddress = validatorAddress({ type: "ed25519", bytes: publicKey });
    assert.equal(gain(operator, { proposerAddress }), 50n);
  });

  it("is not paid to a module's account", () => {
    const pool = moduleAddress("bonded_tokens_pool");
    assert.equal(gain(pool, { proposerAddress: pool }), 0n);
  });

  it("is kept by an export", () => {
    const staked = new StakedChain({ mint });
    staked.block();
    checkCarriedOver(staked);
  });
});
