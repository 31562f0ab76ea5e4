/** `client.governance()`. Amounts are in apyr. */
import {
  addressOf,
  attributeIn,
  coinOf,
  idOf,
  maxAmount,
  type Action,
  type Id,
  type Sending,
} from "#actions";
import {
  fetchProposal,
  tryProposal,
  type Chain,
  type FoundTx,
  type Rpc,
  type Tried,
} from "#client";
import { contextOf, refuseSecrets, type CallContext } from "#context";
import { assertAmount } from "#text";
import { receiptOf, transact, senderOf, type Receipt } from "#tx";
import * as actions from "./actions.ts";
import { fetchParameters, type ParameterModule, type ParametersMessage } from "./parameters.ts";
import * as reads from "./proposals.ts";
import * as votes from "./votes.ts";

export interface ProposalRequest extends Sending {
  readonly title: string;
  readonly summary: string;
  /** In protobuf's JSON form, as in the file of `pyralog gov propose`. None for a text. */
  readonly messages?: readonly object[];
  /** Defaults to the minimum that starts the vote. */
  readonly deposit?: bigint;
  readonly expedited?: boolean;
  readonly metadata?: string;
}

export interface Governance {
  rules(): Promise<reads.VotingRules>;
  /** Newest first. */
  proposals(): Promise<readonly reads.Proposal[]>;
  proposal(id: Id): Promise<reads.Proposal>;
  tally(id: Id): Promise<reads.Tally>;
  /** Who voted how. */
  votes(id: Id): Promise<readonly votes.Vote[]>;
  votesOf(address: string): Promise<readonly votes.Vote[]>;
  /** What a proposal, or these messages, would change if it passed now. */
  simulate(proposal: Id | readonly object[]): Promise<Tried>;
  /** A message with the module's current parameters. Change some, and propose it. */
  parameters(module: ParameterModule): Promise<ParametersMessage>;
  /** The most that the account can deposit, and still pay the fee. */
  maxDeposit(request: Sending & { readonly id: Id }): Promise<bigint>;
  propose(request: ProposalRequest): Promise<Receipt & { readonly id: bigint }>;
  deposit(request: Sending & { readonly id: Id; readonly amount: bigint }): Promise<Receipt>;
  /** A later vote replaces the earlier. */
  vote(
    request: Sending & { readonly id: Id; readonly option: votes.VoteOption | votes.VoteWeights },
  ): Promise<Receipt>;
  cancel(request: Sending & { readonly id: Id }): Promise<Receipt>;
}

export function openGovernance(rpc: Rpc): Governance {
  const send = async (
    request: Sending,
    actionOf: (sender: string, chain: Chain) => Action | Promise<Action>,
  ): Promise<FoundTx> => {
    const context = contextOf(rpc, request);
    const action = await actionOf(await senderOf(context, request), await context.chain());
    return transact(context, { ...request, ...action });
  };
  return {
    rules: () => reads.fetchRules(rpc),
    proposals: () => reads.listProposals(rpc),
    proposal: async (id) => reads.proposalFrom(await fetchProposal(rpc, idOf(id))),
    tally: async (id) => reads.fetchStanding(rpc, idOf(id)),
    votes: async (id) => votes.fetchVotes(rpc, idOf(id)),
    votesOf: async (address) => votes.fetchVotesOf(rpc, await addressOf(contextOf(rpc), address)),
    async simulate(asked) {
      if (typeof asked !== "object")
        return tryProposal(rpc, { proposalId: idOf(asked), messages: [] });
      const messages = actions.messagesFromJson(asked, await contextOf(rpc).chain());
      return tryProposal(rpc, { proposalId: 0n, messages });
    },
    parameters: (module) => fetchParameters(rpc, module),
    maxDeposit: (request) => maxDeposit(contextOf(rpc, request), request),
    async propose(request) {
      const found = await send(request, (proposer, chain) =>
        proposal(rpc, { request, proposer, chain }),
      );
      return { ...receiptOf(found), id: BigInt(attributeIn(found, "proposal_id")) };
    },
    async deposit(request) {
      assertAmount(request.amount);
      const id = idOf(request.id);
      const actionOf = (depositor: string, chain: Chain): Action =>
        actions.depositAction({ id, depositor, coins: [coinOf(request.amount, chain)] });
      return receiptOf(await send(request, actionOf));
    },
    async vote(request) {
      const [id, options] = [idOf(request.id), actions.optionsFromText(textOf(request.option))];
      return receiptOf(await send(request, (voter) => actions.voteAction({ id, voter, options })));
    },
    async cancel(request) {
      const id = idOf(request.id);
      return receiptOf(await send(request, (proposer) => actions.cancelAction({ id, proposer })));
    },
  };
}

async function maxDeposit(
  context: CallContext,
  request: Sending & { readonly id: Id },
): Promise<bigint> {
  const [depositor, chain] = [await senderOf(context, request), await context.chain()];
  const actionOf = (amount: bigint): Action =>
    actions.depositAction({ id: idOf(request.id), depositor, coins: [coinOf(amount, chain)] });
  // The deposit that starts the vote uses more gas than the trial.
  return maxAmount(context, { from: request.from, actionOf, feesLeft: 3n });
}

async function proposal(
  rpc: Rpc,
  of: { readonly request: ProposalRequest; readonly proposer: string; readonly chain: Chain },
): Promise<Action> {
  const { request, proposer, chain } = of;
  const { title, summary, metadata = "", expedited = false, deposit: amount } = request;
  await refuseSecrets(contextOf(rpc), { texts: [title, summary], place: "hash" });
  if (amount !== undefined) assertAmount(amount);
  const deposit = amount === undefined ? undefined : amount === 0n ? [] : [coinOf(amount, chain)];
  const messages = actions.messagesFromJson(request.messages ?? [], chain);
  const draft = { title, summary, metadata, expedited, messages, deposit };
  return actions.proposeAction(rpc, { ...draft, proposer });
}

function textOf(option: votes.VoteOption | votes.VoteWeights): string {
  if (typeof option === "string") return option;
  const cast = Object.entries(option).filter(([, weight]) => weight !== 0);
  return cast.map(([name, weight]) => `${name}=${weight.toFixed(12)}`).join(",");
}
