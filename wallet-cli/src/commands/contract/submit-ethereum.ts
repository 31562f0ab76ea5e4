/** Runs a state-changing call: preview, confirm, sign, send, and await the block. */
import type { Chain, FoundTx } from "@pyralog/sdk/client";
import { assertNativeCoin, draftEthereum, type EthereumPlan } from "@pyralog/sdk/contracts";
import { amountFromText } from "@pyralog/sdk/text";
import { previewOf } from "@pyralog/sdk/tx";
import type { Context } from "../context.ts";
import { submitFormed } from "../tx/submit-tx.ts";

/** Returns the successful transaction's result, or undefined if no block was awaited. */
export async function submitEthereum(
  context: Context,
  action: EthereumPlan & { readonly doing: readonly string[] },
): Promise<FoundTx | undefined> {
  const { actor, spoken, doing } = action;
  const { chain, name } = actor;
  const { drafted, signWith } = await draftEthereum(context, action);
  const from = { name, address: actor.bytes };
  const preview = previewOf(context, { chain, from, drafted, doing, shown: "all of this" });
  return submitFormed(context, {
    from: name,
    chain,
    drafted,
    preview,
    isAnsweredLater: true,
    spoken,
    signWith,
  });
}

/** Parses the call's value, which must be in the chain's native token. */
export function valueFrom(text: string | undefined, chain: Chain): bigint {
  if (text === undefined) return 0n;
  const coin = amountFromText(text, chain.denominations);
  assertNativeCoin(coin, chain);
  return coin.amount;
}
