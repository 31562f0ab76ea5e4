/** The pool's invariant: withdrawals never exceed deposits, and its account covers the rest. */
import type { Invariant, Store } from "@pyralog/chain/execution";
import { readAccounting } from "./accounting.ts";
import { poolAccount, type ShieldedServices } from "./handler.ts";
import { faultOfReservations } from "./reservations.ts";
import { accountingKey } from "./state-keys.ts";
import { readFrontier } from "./tree.ts";

export function shieldedInvariants({
  coins,
  idsPayingShielded,
}: ShieldedServices): readonly Invariant[] {
  const faultOf = (store: Store, denom: string): string | undefined => {
    const { entered, left } = readAccounting(store);
    const held = coins.balance(store, { address: poolAccount, denom });
    if (left > entered) return `${entered} went in, and ${left} came out`;
    // The account may hold more: coins sent there before the pool existed.
    return held >= entered - left ? undefined : `it holds ${held} of ${entered} less ${left}`;
  };
  return [
    {
      name: "shielded: balance",
      scope: "changes",
      check: (view) =>
        view.changes(accountingKey).length === 0
          ? undefined
          : faultOf(view.store, view.block.chain.denom),
    },
    {
      name: "shielded: books and tree",
      scope: "whole",
      check({ store, block }) {
        const { transfers } = readAccounting(store);
        const { size } = readFrontier(store);
        if (size > 2n * transfers) return `${size} leaves of ${transfers} transfers`;
        return faultOf(store, block.chain.denom);
      },
    },
    {
      name: "shielded: reservations",
      scope: "whole",
      check: ({ store }) => faultOfReservations(store, idsPayingShielded(store)),
    },
  ];
}
