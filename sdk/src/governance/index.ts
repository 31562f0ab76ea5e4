/** Proposals, deposits and votes. */
export {
  cancelAction,
  depositAction,
  govAddress,
  messagesFromJson,
  optionsFromText,
  proposeAction,
  voteAction,
  type ProposalDraft,
} from "./actions.ts";
export { openGovernance, type Governance, type ProposalRequest } from "./calls.ts";
export type { ParameterModule, ParametersMessage } from "./parameters.ts";
export { fetchRules, fetchStanding, listProposals, proposalFrom } from "./proposals.ts";
export type { Proposal, Tally, VotingRules } from "./proposals.ts";
export { fetchVote, fetchVotes, fetchVotesOf } from "./votes.ts";
export type { Vote, VoteOption, VoteWeights } from "./votes.ts";
