/** The module's account holds the unpaid pay and the collateral of all open deals. */
import type { CoinKeeper, Invariant, QueryContext } from "#execution";
import { escrowAccount } from "./lifecycle.ts";
import { dealsPrefix, escrowOf, readTotals, totalsKey } from "./records.ts";
import { dealWire } from "./wire.ts";

export function storageInvariants(coins: CoinKeeper): readonly Invariant[] {
  const shortfall = ({ store, block }: QueryContext): string | undefined => {
    const held = coins.balance(store, { address: escrowAccount, denom: block.chain.denom });
    const { escrow } = readTotals(store);
    return held >= escrow ? undefined : `the module's account lacks ${escrow - held}`;
  };
  return [
    {
      name: "storage: escrow",
      scope: "changes",
      check: (view) => (view.changes(totalsKey).length === 0 ? undefined : shortfall(view)),
    },
    {
      name: "storage: escrow of all deals",
      scope: "whole",
      check(view) {
        let { escrow: rest } = readTotals(view.store);
        for (const [, value] of view.store.scan({ prefix: dealsPrefix })) {
          rest -= escrowOf(dealWire.decode(value));
        }
        return rest === 0n ? shortfall(view) : `the total differs from the deals' by ${rest}`;
      },
    },
  ];
}
