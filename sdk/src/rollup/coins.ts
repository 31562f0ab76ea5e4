/** A rollup holds only the chain's native coin. */
import { coinOf } from "#actions";
import type { Chain } from "#client";
import { usage } from "#context";
import { amountFromText, bothFromAmount } from "#text";

export function textOf(amount: bigint, chain: Chain): string {
  return bothFromAmount(coinOf(amount, chain), chain.denominations);
}

/** @throws CommandError `USAGE` for another coin */
export function amountIn(text: string, chain: Chain): bigint {
  const { denom, amount } = amountFromText(text, chain.denominations);
  const own = coinOf(amount, chain).denom;
  if (denom === own) return amount;
  throw usage(`the rollup holds only ${own}`);
}
