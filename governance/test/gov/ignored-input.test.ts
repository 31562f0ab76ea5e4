/** Input that had no effect, or no clear error, before the upgrade `hardening`. */
import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { alice, authority, bob, denom, type AnyMessage } from "@pyralog/testnet/kit";
import { MsgSend } from "cosmjs-types/cosmos/bank/v1beta1/tx";
import { MsgUpdateParams as MsgUpdateDistribution } from "cosmjs-types/cosmos/distribution/v1beta1/tx";
import { ProposalStatus, type Params } from "cosmjs-types/cosmos/gov/v1/gov";
import { QueryParamsResponse } from "cosmjs-types/cosmos/gov/v1/query";
import {
  MsgExecLegacyContent,
  MsgUpdateParams as MsgUpdateGov,
} from "cosmjs-types/cosmos/gov/v1/tx";
import { TextProposal } from "cosmjs-types/cosmos/gov/v1beta1/gov";
import { MsgUpdateParams as MsgUpdateMint } from "cosmjs-types/cosmos/mint/v1beta1/tx";
import { anyOf, StakedChain, unit } from "../a-staked-chain.ts";
import {
  aChainBeforeHardening,
  proposalOf,
  proposing,
  submitAndVote,
  withMajority,
} from "../proposals.ts";

const { PROPOSAL_STATUS_PASSED: passed, PROPOSAL_STATUS_FAILED: failed } = ProposalStatus;
const truncated = Uint8Array.of(0x0a, 0x05, 0x61);

/** The code and the log of submitting it. */
function submitted(staked: StakedChain, message: AnyMessage): string {
  const [result] = staked.tries(alice, proposing([message])).txResults;
  return `${result?.code} ${result?.log}`;
}

function voted(staked: StakedChain, message: AnyMessage): ReturnType<typeof proposalOf> {
  submitAndVote(withMajority(staked), [message]);
  staked.blocks(4);
  return proposalOf(staked, 1n);
}

function govParams({ chain }: StakedChain): Params | undefined {
  const answer = chain.value("/cosmos.gov.v1.Query/Params", new Uint8Array(0));
  return QueryParamsResponse.decode(answer).params;
}

function cancelDest(staked: StakedChain, proposalCancelDest: string): AnyMessage {
  staked.block();
  return anyOf(MsgUpdateGov, { authority, params: { ...govParams(staked), proposalCancelDest } });
}

function minting(mintDenom: string): AnyMessage {
  const rates = { inflationRateChange: "0", inflationMax: "0", inflationMin: "0" };
  const params = { ...rates, mintDenom, goalBonded: `${unit}`, blocksPerYear: 1n };
  return anyOf(MsgUpdateMint, { authority, params });
}

function rewarding(part: object): AnyMessage {
  return anyOf(MsgUpdateDistribution, { authority, params: { communityTax: "0", ...part } });
}

describe("malformed bytes in a proposal's message", () => {
  const send = { typeUrl: MsgSend.typeUrl, value: truncated };
  const content = { typeUrl: TextProposal.typeUrl, value: truncated };
  const text = anyOf(MsgExecLegacyContent, { authority, content });

  it("are a decode error that names the message", () => {
    const staked = new StakedChain();
    assert.match(submitted(staked, send), /^2 .*MsgSend: .*tx parse error/);
    assert.match(submitted(staked, text), /^2 .*MsgExecLegacyContent: .*tx parse error/);
  });

  it("keep their results before the upgrade", () => {
    const staked = aChainBeforeHardening();
    const messages = [proposing([send])];
    const tx = staked.chain.tx({ messages, signers: [alice], sequences: [0n], gas: 2_000_000n });
    const [result] = staked.block({ txs: [tx], failing: /./ }).txResults;
    assert.equal(result?.code, 1);
    assert.match(submitted(staked, text), /^0 /);
  });
});

describe("a voted parameter without effect", () => {
  it("is refused by name: proposal_cancel_dest", () => {
    const staked = new StakedChain();
    assert.match(submitted(staked, cancelDest(staked, bob.address)), /^18 .*proposal_cancel_dest/);
    assert.equal(voted(staked, cancelDest(staked, "")).status, passed);
  });

  it("is cleared by the upgrade: proposal_cancel_dest", () => {
    const staked = aChainBeforeHardening({ hardeningAt: 10n });
    voted(staked, cancelDest(staked, bob.address));
    assert.equal(govParams(staked)?.proposalCancelDest, bob.address);
    staked.blocks(4);
    assert.equal(govParams(staked)?.proposalCancelDest, "");
  });

  it("fails by name: another mint_denom", () => {
    const { status, failedReason } = voted(new StakedChain(), minting("stake"));
    assert.equal(status, failed);
    assert.match(failedReason, /mint_denom cannot change: write apyr/);
    for (const same of ["", denom])
      assert.equal(voted(new StakedChain(), minting(same)).status, passed);
    assert.equal(voted(aChainBeforeHardening(), minting("stake")).status, passed);
  });

  it("is refused by name: a reward for proposers", () => {
    const staked = new StakedChain();
    const base = rewarding({ baseProposerReward: "1" });
    assert.match(submitted(staked, base), /^18 .*base_proposer_reward/);
    assert.match(
      submitted(staked, rewarding({ bonusProposerReward: "1" })),
      /^18 .*bonus_proposer/,
    );
    assert.match(submitted(staked, rewarding({ baseProposerReward: "0" })), /^0 /);
    assert.match(submitted(aChainBeforeHardening(), base), /^0 /);
  });
});

describe("a genesis parameter without effect", () => {
  for (const [module, name, value] of [
    ["gov", "voting_periode", "3s"],
    ["gov", "proposal_cancel_dest", bob.address],
    ["slashing", "signedBlocksWindow", "5"],
    ["distribution", "base_proposer_reward", "0.01"],
  ] as const) {
    it(`is refused by name, unless the genesis is from before the upgrade: ${name}`, () => {
      const sections = { [module]: { params: { [name]: value } } };
      assert.throws(() => new StakedChain(sections), new RegExp(`${module}.params.${name}`));
      assert.doesNotThrow(() => aChainBeforeHardening({ sections }));
    });
  }

  it("passes with the empty value that the SDK writes", () => {
    const gov = { params: { proposal_cancel_dest: "" } };
    const distribution = { params: { base_proposer_reward: "0.000000000000000000" } };
    assert.doesNotThrow(() => new StakedChain({ gov, distribution }));
  });
});
