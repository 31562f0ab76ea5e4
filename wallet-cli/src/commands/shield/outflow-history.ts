import type { Json } from "@pyralog/chain/types";
import type { Chain } from "@pyralog/sdk/client";
import { displayFromAmount, plain } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";
import type { Outflow } from "@pyralog/sdk/shield";

interface History {
  readonly json: { readonly withdrawals: Json; readonly unexplained: Json };
  readonly lines: readonly string[];
}

export function outflowHistory(outflows: readonly Outflow[], { denominations }: Chain): History {
  const denom = denominations[0]?.base ?? "apyr";
  const display = (amount: string): string =>
    displayFromAmount({ denom, amount: BigInt(amount) }, denominations);
  const withdrawals = outflows.flatMap(({ height, publicSide }) => {
    if (publicSide === undefined || publicSide.to === "") return [];
    const { amount, fee, ...rest } = publicSide;
    return [{ amount: String(amount), denom, fee: String(fee), height: Number(height), ...rest }];
  });
  const unexplained = outflows.flatMap(({ height, amount, publicSide }) => {
    const rest = amount - (publicSide === undefined ? 0n : publicSide.amount + publicSide.fee);
    return rest === 0n ? [] : [{ amount: String(rest), denom, height: Number(height) }];
  });
  const withdrawn = tableFromRows(
    ["withdrawn", "height", "to", "memo"],
    withdrawals.map(({ amount, height, to, memo }) => [
      display(amount),
      String(height),
      plain(to),
      plain(memo),
    ]),
  );
  const spent = tableFromRows(
    ["spent", "height"],
    unexplained.map(({ amount, height }) => [display(amount), String(height)]),
  );
  return {
    json: { withdrawals, unexplained },
    lines: [
      ...(withdrawals.length === 0 ? [] : ["", withdrawn]),
      ...(unexplained.length === 0 ? [] : ["", ...unexplainedHead, spent]),
    ],
  };
}

const unexplainedHead = [
  "Fees or withdrawals that this node has no transaction for; a node with all",
  "blocks (--node URL) can name their receivers:",
];
