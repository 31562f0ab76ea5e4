/**
 * Who voted how. The state has the votes only until a vote ends, so those of ended proposals come
 * from the node's event index, as far as it has their blocks.
 */
import { voteOption } from "@pyralog/chain/codec";
import { govWires } from "@pyralog/governance/gov";
import {
  allPages,
  ClientError,
  fetchProposal,
  fetchProposals,
  fetchStatus,
  queryApp,
  type Rpc,
} from "#client";
import { matchingTxs, valueIn } from "#history";

export type VoteOption = "yes" | "abstain" | "no" | "veto";
/** Weights that sum to 1. */
export type VoteWeights = Readonly<Partial<Record<VoteOption, number>>>;

export interface Vote {
  readonly id: bigint;
  readonly voter: string;
  /** `split` for a weighted vote. */
  readonly option: VoteOption | "split";
  readonly weights: VoteWeights;
}

const { queryWires } = govWires;
const path = (method: string): string => `/cosmos.gov.v1.Query/${method}`;
export const voteOptions: ReadonlyMap<VoteOption, number> = new Map([
  ["yes", voteOption.yes],
  ["abstain", voteOption.abstain],
  ["no", voteOption.no],
  ["veto", voteOption.noWithVeto],
]);

/** Each voter's last vote. */
export async function fetchVotes(rpc: Rpc, proposalId: bigint): Promise<readonly Vote[]> {
  const open = await allPages(async (pagination) => {
    const request = { proposalId, pagination };
    const page = await queryApp(rpc, { path: path("Votes"), method: queryWires.Votes, request });
    return { items: page.votes.map(voteFrom), pagination: page.pagination };
  });
  const { status } = await fetchProposal(rpc, proposalId);
  if (status <= govWires.proposalStatus.voting) return open;
  return pastVotes(rpc, { key: "proposal_id", value: String(proposalId) });
}

/** On a proposal that is open. Returns undefined if the account has not voted. */
export async function fetchVote(
  rpc: Rpc,
  { id: proposalId, voter }: Pick<Vote, "id" | "voter">,
): Promise<Vote | undefined> {
  const query = { path: path("Vote"), method: queryWires.Vote, request: { proposalId, voter } };
  try {
    return voteFrom((await queryApp(rpc, query)).vote);
  } catch (error) {
    if (error instanceof ClientError && /not found for proposal/.test(error.message)) return;
    throw error;
  }
}

/** An account's last vote on each proposal, the newest proposal first. */
export async function fetchVotesOf(rpc: Rpc, voter: string): Promise<readonly Vote[]> {
  const past = await pastVotes(rpc, { key: "voter", value: voter });
  const votes = new Map(past.map((vote) => [vote.id, vote]));
  for (const { id } of await fetchProposals(rpc, voter)) {
    const vote = await fetchVote(rpc, { id, voter });
    if (vote !== undefined) votes.set(id, vote);
  }
  return [...votes.values()].toSorted((one, other) => Number(other.id - one.id));
}

async function pastVotes(
  rpc: Rpc,
  { key, value }: { readonly key: string; readonly value: string },
): Promise<readonly Vote[]> {
  const before = { height: (await fetchStatus(rpc)).height + 1n, index: 0 };
  const condition = `proposal_vote.${key}='${value}'`;
  const votes = new Map<string, Vote>();
  for await (const { events } of matchingTxs(rpc, { condition, before, size: 100 })) {
    for (const event of events.toReversed()) {
      if (event.type !== "proposal_vote" || valueIn(event, key) !== value) continue;
      const [id, voter] = [valueIn(event, "proposal_id"), valueIn(event, "voter")];
      if (votes.has(`${id} ${voter}`)) continue;
      const parts = [...valueIn(event, "option").matchAll(/(\d+):(\d+)/g)];
      const options = parts.map(([, option, atomics]) => {
        return { option: Number(option), weight: `${atomics}e-18` };
      });
      votes.set(`${id} ${voter}`, voteFrom({ proposalId: BigInt(id), voter, options }));
    }
  }
  return [...votes.values()];
}

function voteFrom(vote: {
  readonly proposalId: bigint;
  readonly voter: string;
  readonly options: readonly govWires.WeightedOption[];
}): Vote {
  const named = [...voteOptions].flatMap(([name, number]) => {
    const cast = vote.options.find(({ option }) => option === number);
    return cast === undefined ? [] : [[name, Number(cast.weight)] as const];
  });
  const [only, ...others] = named;
  const option = only !== undefined && others.length === 0 ? only[0] : "split";
  return { id: vote.proposalId, voter: vote.voter, option, weights: Object.fromEntries(named) };
}
