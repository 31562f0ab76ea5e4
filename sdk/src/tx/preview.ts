/** The confirmation preview: signer, action, maximum fee, and what becomes public. */
import type { Chain, Coin } from "#client";
import { bothFromAmount } from "#text";
import type { CallContext, Party } from "#context";
import type { Priced } from "./draft-tx.ts";

export interface Preview {
  readonly chain: Chain;
  readonly from: Party;
  readonly drafted: Priced;
  readonly doing: readonly string[];
  /** What becomes public besides the fee and the memo. */
  readonly shown: string;
}

export function previewOf(context: CallContext, preview: Preview): readonly string[] {
  const { chain, from, drafted, doing, shown } = preview;
  const both = (coin: Coin): string => bothFromAmount(coin, chain.denominations);
  const { fee, gasLimit, memo, feeGranter, onBehalfOf } = drafted.draft;
  const rest = memo === "" ? " and the fee" : `, the fee and the memo ${JSON.stringify(memo)}`;
  return [
    `On ${chain.chainId}${chain.dev ? " (a development chain)" : ""}:`,
    `  ${partyText(context, { party: from, prefix: chain.prefix })}`,
    ...(onBehalfOf === undefined ? [] : [`  on behalf of ${onBehalfOf}`]),
    ...doing.map((line) => `  ${line}`),
    `Highest fee: ${fee.length === 0 ? "none" : fee.map(both).join(" and ")}, for ${gasLimit} gas.`,
    ...(feeGranter === undefined ? [] : [`${feeGranter} pays it from an allowance.`]),
    `Public for ever: ${shown}${rest}.`,
  ];
}

/** `alice, pyr1… (0x…)` */
export function partyText(
  context: CallContext,
  of: { readonly party: Party; readonly prefix: string },
): string {
  const { name, address } = of.party;
  const spelled = context.spelled(address, of.prefix);
  return `${name === undefined ? "" : `${name}, `}${spelled.address} (${spelled.hex})`;
}
