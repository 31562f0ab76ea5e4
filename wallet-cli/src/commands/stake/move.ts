import { fetchUnbondings, type Coin } from "@pyralog/sdk/client";
import { amountFromText } from "@pyralog/sdk/text";
import { stakingWires } from "@pyralog/governance/staking";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { act, actorOf, type Actor } from "../tx/act.ts";
import { findValidator } from "./find-validator.ts";
import type { StakeChange } from "./halt-warning.ts";

interface Stake {
  readonly validator: string;
  readonly amount: string;
}

interface Parts {
  readonly actor: Actor;
  readonly coin: Coin;
  readonly fields: {
    readonly delegatorAddress: string;
    readonly validatorAddress: string;
    readonly amount: { readonly denom: string; readonly amount: string };
  };
}

async function partsOf(context: Context, { validator, amount }: Stake): Promise<Parts> {
  const actor = await actorOf(context);
  const { chain } = actor;
  const coin = amountFromText(amount, chain.denominations);
  const { operatorAddress: validatorAddress } = await findValidator(context, {
    text: validator,
    chain,
  });
  const wire = { denom: coin.denom, amount: coin.amount.toString() };
  return {
    actor,
    coin,
    fields: { delegatorAddress: actor.address, validatorAddress, amount: wire },
  };
}

export async function delegate(context: Context, stake: Stake): Promise<void> {
  const { actor, coin, fields } = await partsOf(context, stake);
  const { delegateWire } = stakingWires;
  const message = { typeUrl: `/${delegateWire.name}`, value: delegateWire.encode(fields) };
  const changes = [staked(fields.validatorAddress, coin.amount)];
  await act(context, { actor, messages: [message], spent: [coin], changes });
}

export async function undelegate(context: Context, stake: Stake): Promise<void> {
  const { actor, coin, fields } = await partsOf(context, stake);
  const { undelegateWire } = stakingWires;
  const message = { typeUrl: `/${undelegateWire.name}`, value: undelegateWire.encode(fields) };
  const changes = [staked(fields.validatorAddress, -coin.amount)];
  await act(context, { actor, messages: [message], changes });
}

export async function redelegate(
  context: Context,
  stake: Stake & { readonly to: string },
): Promise<void> {
  const { actor, coin, fields } = await partsOf(context, stake);
  const target = await findValidator(context, { text: stake.to, chain: actor.chain });
  const { redelegateWire } = stakingWires;
  const value = redelegateWire.encode({
    delegatorAddress: fields.delegatorAddress,
    validatorSrcAddress: fields.validatorAddress,
    validatorDstAddress: target.operatorAddress,
    amount: fields.amount,
  });
  await act(context, {
    actor,
    messages: [{ typeUrl: `/${redelegateWire.name}`, value }],
    changes: [
      staked(fields.validatorAddress, -coin.amount),
      staked(target.operatorAddress, coin.amount),
    ],
  });
}

/** The height may be omitted if only one unbonding entry matches. */
export async function cancelUnbonding(
  context: Context,
  stake: Stake & { readonly height: string | undefined },
): Promise<void> {
  const { actor, coin, fields } = await partsOf(context, stake);
  const all = await fetchUnbondings(context.rpc, actor.address);
  const fitting = all.filter(
    ({ validator, amount, creationHeight }) =>
      validator === fields.validatorAddress &&
      amount >= coin.amount &&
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
  const { cancelUnbondingWire } = stakingWires;
  const { creationHeight } = only;
  const value = cancelUnbondingWire.encode({ ...fields, creationHeight });
  await act(context, {
    actor,
    messages: [{ typeUrl: `/${cancelUnbondingWire.name}`, value }],
    changes: [staked(fields.validatorAddress, coin.amount)],
  });
}

function staked(operator: string, tokens: bigint): StakeChange {
  return { kind: "stake", operator, tokens };
}
