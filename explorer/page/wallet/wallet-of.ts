/** The dialog's wallet, for any account of the SDK. */
import { coinOf, type Action as Work } from "@pyralog/sdk/actions";
import { fetchGasPrice } from "@pyralog/sdk/client";
import { contextOf, type CallContext } from "@pyralog/sdk/context";
import { voteAction } from "@pyralog/sdk/governance";
import { delegateAction, withdrawRewardsAction } from "@pyralog/sdk/staking";
import { bech32FromAddress } from "@pyralog/sdk/text";
import { Account, prepare } from "@pyralog/sdk/tx";
import { chain, denom, rpc } from "../chain/head.ts";
import type { Action, Wallet } from "./state.ts";

export function walletOf(name: string, from: Account): Wallet {
  const address = bech32FromAddress(Account.bytesOf(from), chain().prefix);
  return {
    name,
    address,
    async prepare(action) {
      const gasPrice = `${await fetchGasPrice(rpc(), denom())}${denom()}`;
      const context = contextOf(rpc(), { gasPrice });
      const work = await workOf(context, { action, address });
      const { fee, send } = await prepare(context, { ...work, from });
      return { fee: fee[0]?.amount ?? 0n, send: async () => (await send()).hash };
    },
  };
}

async function workOf(
  context: CallContext,
  { action, address }: { readonly action: Action; readonly address: string },
): Promise<Work> {
  if (action.kind === "vote") {
    const options = [{ option: action.option, weight: "1" }];
    return voteAction({ id: action.id, voter: address, options });
  }
  const stake = { delegator: address, validator: action.validator };
  if (action.kind === "claim") return withdrawRewardsAction(context, stake);
  return delegateAction(context, { ...stake, coin: coinOf(action.amount, chain()) });
}
