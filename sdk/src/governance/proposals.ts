/** Proposals and their tallies. */
import type { Any } from "@pyralog/chain/codec";
import type { govWires } from "@pyralog/governance/gov";
import { fetchProposals, fetchTally, fetchValidators, fetchVotingRules, type Rpc } from "#client";
import { bondedStakeOf } from "#staking";
import type { VoteOption } from "./votes.ts";

export interface Proposal {
  readonly id: bigint;
  /** The proposer's own words, like the next two. */
  readonly title: string;
  readonly summary: string;
  readonly metadata: string;
  readonly status: "deposit" | "voting" | "passed" | "rejected" | "failed";
  readonly failedReason: string;
  readonly proposer: string;
  readonly expedited: boolean;
  readonly deposit: bigint;
  /** The end of the vote, or of the time for deposits if the vote has not begun. */
  readonly endsAt: Date;
  readonly messages: readonly Any[];
}

/** Stake by option, and all bonded stake today. */
export type Tally = Readonly<Record<VoteOption | "bonded", bigint>>;

export interface VotingRules {
  readonly deposit: bigint;
  readonly expeditedDeposit: bigint;
  readonly depositSeconds: number;
  readonly votingSeconds: number;
  readonly expeditedVotingSeconds: number;
  /** Fractions, like the next three. */
  readonly quorum: number;
  readonly threshold: number;
  readonly expeditedThreshold: number;
  readonly vetoThreshold: number;
}

/** In the order of their numbers, from 1. */
const statuses = ["deposit", "voting", "passed", "rejected", "failed"] as const;

export function proposalFrom(message: govWires.Proposal): Proposal {
  const { id, title, summary, metadata, failedReason, proposer, expedited, messages } = message;
  const { seconds } = message.votingEndTime ?? message.depositEndTime;
  return {
    id,
    title,
    summary,
    metadata,
    status: statuses[message.status - 1] ?? "failed",
    failedReason,
    proposer,
    expedited,
    deposit: sumOf(message.totalDeposit),
    endsAt: new Date(Number(seconds) * 1000),
    messages,
  };
}

/** Newest first. */
export async function listProposals(rpc: Rpc): Promise<readonly Proposal[]> {
  return (await fetchProposals(rpc)).map(proposalFrom).toReversed();
}

export async function fetchStanding(rpc: Rpc, id: bigint): Promise<Tally> {
  const [tally, validators] = await Promise.all([fetchTally(rpc, id), fetchValidators(rpc)]);
  return {
    yes: BigInt(tally.yesCount),
    abstain: BigInt(tally.abstainCount),
    no: BigInt(tally.noCount),
    veto: BigInt(tally.noWithVetoCount),
    bonded: bondedStakeOf(validators),
  };
}

export async function fetchRules(rpc: Rpc): Promise<VotingRules> {
  const rules = await fetchVotingRules(rpc);
  return {
    deposit: sumOf(rules.minDeposit),
    expeditedDeposit: sumOf(rules.expeditedMinDeposit),
    depositSeconds: Number(rules.maxDepositPeriod.seconds),
    votingSeconds: Number(rules.votingPeriod.seconds),
    expeditedVotingSeconds: Number(rules.expeditedVotingPeriod.seconds),
    quorum: Number(rules.quorum),
    threshold: Number(rules.threshold),
    expeditedThreshold: Number(rules.expeditedThreshold),
    vetoThreshold: Number(rules.vetoThreshold),
  };
}

function sumOf(coins: readonly { readonly amount: string }[]): bigint {
  return coins.reduce((sum, { amount }) => sum + BigInt(amount), 0n);
}
