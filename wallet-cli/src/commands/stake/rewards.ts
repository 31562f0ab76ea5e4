import { fetchRewards, type Chain } from "@pyralog/sdk/client";
import { displayFromAmount } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";
import { withdrawRewardsAction } from "@pyralog/sdk/staking";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { act, actorOf } from "../tx/act.ts";
import { validatorNames } from "./find-validator.ts";

export function tokenOf({ denominations }: Chain): string {
  return denominations[0]?.base ?? "apyr";
}

export async function showRewards(context: Context, who: string | undefined): Promise<void> {
  const chain = await context.chain();
  const { address } = context.party(who ?? context.fromName(), chain.prefix);
  const spelled = context.spelled(address, chain.prefix).address;
  const denom = tokenOf(chain);
  const [rewards, names] = await Promise.all([
    fetchRewards(context.rpc, spelled),
    validatorNames(context),
  ]);
  const display = (amount: bigint): string =>
    displayFromAmount({ denom, amount }, chain.denominations);
  const total = rewards.reduce((sum, { amount }) => sum + amount, 0n);
  context.output.answer({
    json: {
      address: spelled,
      total: total.toString(),
      rewards: rewards.map(({ validator, amount }) => ({ validator, amount: amount.toString() })),
    },
    text:
      rewards.length === 0
        ? `${spelled} has nothing at stake.`
        : tableFromRows(
            ["validator", "earned"],
            [
              ...rewards.map(({ validator, amount }) => [
                names.get(validator) ?? validator,
                display(amount),
              ]),
              ["all", display(total)],
            ],
          ),
  });
}

/** Withdraws from one validator or from all, and optionally the operator's commission. */
export async function withdrawRewards(
  context: Context,
  asked: { readonly validator: string | undefined; readonly commission: boolean },
): Promise<void> {
  const actor = await actorOf(context);
  const action = await withdrawRewardsAction(context, { ...asked, delegator: actor.address });
  if (action.messages.length === 0) throw usage(`${actor.name} has nothing to withdraw`);
  await act(context, { actor, ...action });
}
