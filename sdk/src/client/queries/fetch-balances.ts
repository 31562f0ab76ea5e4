import { bankQueryWires } from "@pyralog/chain/codec";
import { allPages } from "../all-pages.ts";
import { queryApp } from "../query-app.ts";
import type { Rpc } from "../rpc.ts";

export interface Coin {
  readonly denom: string;
  readonly amount: bigint;
}

/** All of an address's coins, in the order of their denominations. */
export async function fetchBalances(rpc: Rpc, address: string): Promise<readonly Coin[]> {
  const balances = await allPages(async (page) => {
    const { balances: items, pagination } = await queryApp(rpc, {
      path: "/cosmos.bank.v1beta1.Query/AllBalances",
      method: bankQueryWires.AllBalances,
      request: { address, resolveDenom: false, pagination: page },
    });
    return { items, pagination };
  });
  return balances.map(({ denom, amount }) => ({ denom, amount: BigInt(amount) }));
}
