/** Proposals in tests, and chains that have not had the upgrade `hardening` yet. */
import { defined } from "@pyralog/chain/base";
import { createHeight, type JsonObject } from "@pyralog/chain/types";
import { alice, coins, type AnyMessage, type Person } from "@pyralog/testnet/kit";
import type { Proposal } from "cosmjs-types/cosmos/gov/v1/gov";
import { QueryProposalRequest, QueryProposalResponse } from "cosmjs-types/cosmos/gov/v1/query";
import { MsgSubmitProposal, MsgVote } from "cosmjs-types/cosmos/gov/v1/tx";
import { anyOf, StakedChain, unit } from "./a-staked-chain.ts";

/** The module versions of commit 255dc5f. */
const modules = {
  pyralog: 1,
  upgrade: 1,
  consensus: 1,
  auth: 1,
  bank: 1,
  staking: 2,
  mint: 1,
  distribution: 1,
  slashing: 1,
  evidence: 1,
  gov: 1,
  membership: 2,
  across: 1,
  evm: 1,
  shielded: 1,
};

/** With production's invariants: the old versions can break those that only tests check. */
export function aChainBeforeHardening(
  options: { readonly sections?: JsonObject; readonly hardeningAt?: bigint } = {},
): StakedChain {
  const { sections, hardeningAt } = options;
  const upgrades =
    hardeningAt === undefined ? [] : [{ name: "hardening", height: createHeight(hardeningAt) }];
  const node = { upgrades, invariants: false };
  return new StakedChain({ upgrade: { modules }, ...sections }, { node });
}

/** Gives alice most of the votes. */
export function withMajority(staked: StakedChain): StakedChain {
  staked.does(alice, staked.delegation(alice, { to: "op0", amount: 100n * unit }));
  return staked;
}

export function proposing(
  messages: readonly AnyMessage[],
  {
    from = alice,
    deposit = 10n * unit,
  }: { readonly from?: Person; readonly deposit?: bigint } = {},
): AnyMessage {
  const texts = { title: "A title", summary: "A summary" };
  const proposer = from.address;
  return anyOf(MsgSubmitProposal, { ...texts, messages, proposer, initialDeposit: coins(deposit) });
}

/** alice submits the first proposal and votes for it. It ends four blocks later. */
export function submitAndVote(staked: StakedChain, messages: readonly AnyMessage[]): void {
  const vote = anyOf(MsgVote, { proposalId: 1n, voter: alice.address, option: 1 });
  staked.does(alice, proposing(messages), vote);
}

export function proposalOf({ chain }: StakedChain, proposalId: bigint): Proposal {
  const data = QueryProposalRequest.encode({ proposalId }).finish();
  const value = chain.value("/cosmos.gov.v1.Query/Proposal", data);
  return defined(QueryProposalResponse.decode(value).proposal, "the proposal exists");
}
