/** A rollup holds only the chain's native coin. */
import { coinOf } from "@pyralog/sdk/actions";
import type { Chain } from "@pyralog/sdk/client";
import { usage } from "@pyralog/sdk/context";
import { amountIn } from "@pyralog/sdk/rollup";
import { displayFromAmount } from "@pyralog/sdk/text";

export function jsonOf(
  amount: bigint,
  chain: Chain,
): { readonly denom: string; readonly amount: string; readonly display: string } {
  const coin = coinOf(amount, chain);
  const display = displayFromAmount(coin, chain.denominations);
  return { denom: coin.denom, amount: String(amount), display };
}

export function positiveAmountIn(text: string, chain: Chain): bigint {
  const amount = amountIn(text, chain);
  if (amount > 0n) return amount;
  throw usage("the amount must be above zero; write one such as 1.5pyr");
}
