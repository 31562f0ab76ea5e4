/** `client.staking()`. Amounts are in apyr. */
import { addressOf, coinOf, maxAmount, type Sending } from "#actions";
import { fetchDelegations, fetchRewards, fetchUnbondings, type Rpc } from "#client";
import { contextOf, refuseSecrets, usage, type CallContext } from "#context";
import { assertAmount } from "#text";
import { receiptOf, transact, senderOf, type Receipt } from "#tx";
import * as actions from "./actions.ts";
import { fetchStakingTerms, listValidators } from "./validators.ts";
import type { StakingTerms, Validator } from "./validators.ts";

export interface StakeRequest extends Sending {
  /** Its operator's address, or its name if that is unique. */
  readonly validator: string;
  readonly amount: bigint;
}

export interface Stakes {
  readonly delegations: readonly {
    readonly validator: string;
    readonly amount: bigint;
    readonly rewards: bigint;
  }[];
  readonly unbondings: readonly {
    readonly validator: string;
    readonly amount: bigint;
    /** The block in which it began. */
    readonly height: number;
    readonly endsAt: Date;
  }[];
}

export interface Staking {
  /** By stake, the largest first. */
  validators(): Promise<readonly Validator[]>;
  terms(): Promise<StakingTerms>;
  stakes(address: string): Promise<Stakes>;
  /** The most that the account can delegate, and still pay for later votes and to undelegate. */
  maxDelegation(request: Omit<StakeRequest, "amount">): Promise<bigint>;
  delegate(request: StakeRequest): Promise<Receipt>;
  /** The coins return when the unbonding time is over. */
  undelegate(request: StakeRequest): Promise<Receipt>;
  redelegate(request: StakeRequest & { readonly to: string }): Promise<Receipt>;
  /** `height` chooses among several unbondings. */
  cancelUnbonding(request: StakeRequest & { readonly height?: number }): Promise<Receipt>;
  /** From all validators unless one is named; with `commission`, the operator's too. */
  withdrawRewards(
    request: Sending & { readonly validator?: string; readonly commission?: boolean },
  ): Promise<Receipt>;
}

const feesAfterDelegating = 10n;

export function openStaking(rpc: Rpc): Staking {
  const move =
    <Request extends StakeRequest>(
      actionOf: (...of: Move<Request>) => Promise<actions.StakeAction>,
    ) =>
    async (request: Request): Promise<Receipt> => {
      const context = contextOf(rpc, request);
      const stake = { ...request, ...(await stakeOf(context, request)) };
      return receiptOf(
        await transact(context, { ...request, ...(await actionOf(context, stake)) }),
      );
    };
  return {
    validators: () => listValidators(rpc),
    terms: () => fetchStakingTerms(rpc),
    stakes: async (address) => fetchStakes(rpc, await addressOf(contextOf(rpc), address)),
    maxDelegation(request) {
      const context = contextOf(rpc, request);
      const actionOf = async (amount: bigint): Promise<actions.StakeAction> =>
        actions.delegateAction(context, await stakeOf(context, { ...request, amount }));
      return maxAmount(context, { ...request, actionOf, feesLeft: feesAfterDelegating });
    },
    delegate: move(actions.delegateAction),
    undelegate: move(actions.undelegateAction),
    redelegate: move<StakeRequest & { to: string }>(actions.redelegateAction),
    cancelUnbonding: move<StakeRequest & { height?: number }>((context, stake) =>
      actions.cancelUnbondingAction(context, { ...stake, height: stake.height?.toString() }),
    ),
    async withdrawRewards(request) {
      const context = contextOf(rpc, request);
      const delegator = await senderOf(context, request);
      const action = await actions.withdrawRewardsAction(context, { ...request, delegator });
      if (action.messages.length === 0) throw usage("the account has nothing to withdraw");
      return receiptOf(await transact(context, { ...request, ...action }));
    },
  };
}

type Move<Request> = readonly [CallContext, Request & actions.Stake];

async function stakeOf(context: CallContext, request: StakeRequest): Promise<actions.Stake> {
  const { validator, amount } = request;
  assertAmount(amount);
  await refuseSecrets(context, { texts: [validator], place: "argument" });
  const delegator = await senderOf(context, request);
  return { delegator, validator, coin: coinOf(amount, await context.chain()) };
}

export async function fetchStakes(rpc: Rpc, delegator: string): Promise<Stakes> {
  const [delegations, unbondings, rewards] = await Promise.all([
    fetchDelegations(rpc, delegator),
    fetchUnbondings(rpc, delegator),
    fetchRewards(rpc, delegator),
  ]);
  const earned = new Map(rewards.map(({ validator, amount }) => [validator, amount]));
  return {
    delegations: delegations.map((one) => ({ ...one, rewards: earned.get(one.validator) ?? 0n })),
    unbondings: unbondings.map(({ validator, amount, creationHeight, until }) => {
      const endsAt = new Date(Number(until) * 1000);
      return { validator, amount, height: Number(creationHeight), endsAt };
    }),
  };
}
