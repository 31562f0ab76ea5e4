/** The escrow equals the open bounties, and the module's account holds it. */
import { equalBytes } from "@pyralog/chain/base";
import type { CoinKeeper, Invariant, QueryContext, Store } from "@pyralog/chain/execution";
import { requestWire } from "#compute-wires";
import { escrowAccount, readParts, readTotals, unearned } from "./records.ts";
import { idBytes, openKey, requestsPrefix, totalsKey } from "./state-keys.ts";

export function computeInvariants(coins: CoinKeeper): readonly Invariant[] {
  return [
    {
      name: "compute: escrow",
      scope: "changes",
      check: (view) => (view.changes(totalsKey).length === 0 ? undefined : shortfall(view, coins)),
    },
    {
      name: "compute: escrow and bounties",
      scope: "whole",
      check: (view) => shortfall(view, coins) ?? requestFault(view.store),
    },
  ];
}

/** The account may hold more: coins that were sent there before the upgrade. */
export function shortfall({ store, block }: QueryContext, coins: CoinKeeper): string | undefined {
  const held = coins.balance(store, { address: escrowAccount, denom: block.chain.denom });
  const { escrow } = readTotals(store);
  return held >= BigInt(escrow) ? undefined : `its account holds ${held} for bounties of ${escrow}`;
}

function requestFault(store: Store): string | undefined {
  let sum = 0n;
  for (const [, value] of store.scan({ prefix: requestsPrefix })) {
    const request = requestWire.decode(value);
    const open = request.refunded ? 0n : unearned(readParts(store, request.id));
    const indexed = store.get(openKey(request));
    const isIndexed = indexed !== undefined && equalBytes(indexed, idBytes(request.id));
    if (request.escrow !== String(open) || isIndexed !== open > 0n) {
      return `request ${request.id} escrows ${request.escrow} for open bounties of ${open}`;
    }
    sum += open;
  }
  const { escrow } = readTotals(store);
  return String(sum) === escrow ? undefined : `the escrow is ${escrow}, and bounties are ${sum}`;
}
