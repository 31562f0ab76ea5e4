import * as staking from "@pyralog/sdk/staking";
import { amountFromText } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";
import { act, actorOf } from "../tx/act.ts";

interface Typed {
  readonly validator: string;
  readonly amount: string;
}

function command<Words extends Typed>(
  actionOf: (context: Context, stake: Words & staking.Stake) => Promise<staking.StakeAction>,
): (context: Context, words: Words) => Promise<void> {
  return async (context, words) => {
    const actor = await actorOf(context);
    const coin = amountFromText(words.amount, actor.chain.denominations);
    const action = await actionOf(context, { ...words, delegator: actor.address, coin });
    await act(context, { actor, ...action });
  };
}

export const delegate = command<Typed>(staking.delegateAction);
export const undelegate = command<Typed>(staking.undelegateAction);
export const redelegate = command<Typed & { readonly to: string }>(staking.redelegateAction);
export const cancelUnbonding = command<Typed & { readonly height: string | undefined }>(
  staking.cancelUnbondingAction,
);
