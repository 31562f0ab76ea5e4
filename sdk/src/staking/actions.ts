/** The transactions of a delegator. A validator is named by its name or its operator's address. */
import { fromBigEndian } from "@pyralog/chain/base";
import type { StakingValidatorMessage } from "@pyralog/chain/codec";
import { bytesFromBech32 } from "@pyralog/chain/crypto";
import { distributionWires } from "@pyralog/governance/distribution";
import { stakingWires } from "@pyralog/governance/staking";
import { anyOf, coinToWire, nativeCall, type Action } from "#actions";
import {
  fetchCommission,
  fetchDelegations,
  fetchUnbondings,
  fetchValidators,
  type Coin,
} from "#client";
import { usage, type CallContext } from "#context";
import { findOperator, operatorAddress } from "#tx";

export interface Stake {
  readonly delegator: string;
  readonly validator: string;
  readonly coin: Coin;
}

export interface StakeAction extends Action {
  /** What each validator's stake gains, or loses if negative. */
  readonly changes: readonly {
    readonly kind: "stake";
    readonly operator: string;
    readonly tokens: bigint;
  }[];
}

/** @throws CommandError `USAGE` listing the known validators */
export async function findValidator(
  context: CallContext,
  text: string,
): Promise<StakingValidatorMessage> {
  const [chain, validators] = await Promise.all([context.chain(), fetchValidators(context.rpc)]);
  const entries = validators.map((validator) => ({
    name: validator.description.moniker,
    operator: validator.operatorAddress,
    validator,
  }));
  return findOperator(context, { noun: "validator", text, entries, chain }).validator;
}

export async function delegateAction(context: CallContext, stake: Stake): Promise<StakeAction> {
  const [fields, { amount }] = [await fieldsOf(context, stake), stake.coin];
  return {
    messages: [anyOf(stakingWires.delegateWire, fields)],
    spent: [stake.coin],
    ethereum: nativeCall("delegate(address,uint256)", [wordOf(fields.validatorAddress), amount]),
    changes: [changeOf(fields.validatorAddress, amount)],
  };
}

export async function undelegateAction(context: CallContext, stake: Stake): Promise<StakeAction> {
  const [fields, { amount }] = [await fieldsOf(context, stake), stake.coin];
  return {
    messages: [anyOf(stakingWires.undelegateWire, fields)],
    spent: [],
    ethereum: nativeCall("undelegate(address,uint256)", [wordOf(fields.validatorAddress), amount]),
    changes: [changeOf(fields.validatorAddress, -amount)],
  };
}

export async function redelegateAction(
  context: CallContext,
  stake: Stake & { readonly to: string },
): Promise<StakeAction> {
  const { validatorAddress: from, ...fields } = await fieldsOf(context, stake);
  const { operatorAddress: to } = await findValidator(context, stake.to);
  const { amount } = stake.coin;
  const value = { ...fields, validatorSrcAddress: from, validatorDstAddress: to };
  return {
    messages: [anyOf(stakingWires.redelegateWire, value)],
    spent: [],
    ethereum: nativeCall("redelegate(address,address,uint256)", [wordOf(from), wordOf(to), amount]),
    changes: [changeOf(from, -amount), changeOf(to, amount)],
  };
}

/** The height at which the unbonding began may be omitted if only one matches. */
export async function cancelUnbondingAction(
  context: CallContext,
  stake: Stake & { readonly height: string | undefined },
): Promise<StakeAction> {
  const fields = await fieldsOf(context, stake);
  const fitting = (await fetchUnbondings(context.rpc, stake.delegator)).filter(
    ({ validator, amount, creationHeight }) =>
      validator === fields.validatorAddress &&
      amount >= stake.coin.amount &&
      (stake.height === undefined || creationHeight.toString() === stake.height),
  );
  const [only] = fitting;
  if (only === undefined || fitting.length > 1) {
    const heights = fitting.map(({ creationHeight }) => creationHeight).join(", ");
    throw usage(
      only === undefined
        ? "nothing of that amount is leaving this validator; see `pyralog stake positions`"
        : `several began to leave: say which with --height, one of ${heights}`,
    );
  }
  const { creationHeight } = only;
  return {
    messages: [anyOf(stakingWires.cancelUnbondingWire, { ...fields, creationHeight })],
    spent: [],
    changes: [changeOf(fields.validatorAddress, stake.coin.amount)],
  };
}

/** From one validator or from all. It has no messages if there is nothing to withdraw. */
export async function withdrawRewardsAction(
  context: CallContext,
  asked: {
    readonly delegator: string;
    readonly validator?: string | undefined;
    /** Also the commission of the delegator's own validator. */
    readonly commission?: boolean | undefined;
  },
): Promise<Action> {
  const { delegator: delegatorAddress } = asked;
  const from =
    asked.validator === undefined
      ? (await fetchDelegations(context.rpc, delegatorAddress)).map(({ validator }) => validator)
      : [(await findValidator(context, asked.validator)).operatorAddress];
  const messages = from.map((validatorAddress) =>
    anyOf(distributionWires.withdrawRewardWire, { delegatorAddress, validatorAddress }),
  );
  if (asked.commission === true) {
    const own = operatorAddress(bytesFromBech32(delegatorAddress).bytes, await context.chain());
    if ((await fetchCommission(context.rpc, own)) > 0n) {
      messages.push(anyOf(distributionWires.withdrawCommissionWire, { validatorAddress: own }));
    }
  }
  const isOne = from.length === 1 && messages.length === 1;
  const ethereum = isOne ? nativeCall("withdrawRewards(address)", from.map(wordOf)) : undefined;
  return { messages, spent: [], ethereum };
}

async function fieldsOf(context: CallContext, { delegator, validator, coin }: Stake) {
  const { operatorAddress: validatorAddress } = await findValidator(context, validator);
  return { delegatorAddress: delegator, validatorAddress, amount: coinToWire(coin) };
}

function wordOf(operator: string): bigint {
  return fromBigEndian(bytesFromBech32(operator).bytes);
}

function changeOf(operator: string, tokens: bigint): StakeAction["changes"][number] {
  return { kind: "stake", operator, tokens };
}
