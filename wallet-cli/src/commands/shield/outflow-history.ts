import type { Json } from "@pyralog/chain/types";
import type { Chain } from "@pyralog/sdk/client";
import { displayFromAmount, plain } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";
import type { ShieldedHistory } from "@pyralog/sdk/shield";

interface History {
  readonly json: { readonly withdrawals: Json; readonly unexplained: Json };
  readonly lines: readonly string[];
}

export function outflowHistory(history: ShieldedHistory, { denominations }: Chain): History {
  const denom = denominations[0]?.base ?? "apyr";
  const display = (amount: string): string =>
    displayFromAmount({ denom, amount: BigInt(amount) }, denominations);
  const withdrawals = history.withdrawals.map(({ amount, fee, height, ...rest }) => {
    return { amount: String(amount), denom, fee: String(fee), height, ...rest };
  });
  const unexplained = history.unexplained.map(({ amount, height }) => {
    return { amount: String(amount), denom, height };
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
