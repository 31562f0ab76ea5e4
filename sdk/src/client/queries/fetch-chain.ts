import { authQueryWires, bankQueryWires } from "@pyralog/chain/codec";
import { allPages } from "../all-pages.ts";
import { fetchStatus } from "./fetch-status.ts";
import { queryApp } from "../query-app.ts";
import type { Rpc } from "../rpc.ts";

/** A denomination's display unit: `pyr` is 10^18 of the base `apyr`. */
interface Denomination {
  readonly base: string;
  readonly display: string;
  readonly exponent: number;
}

export interface Chain {
  readonly chainId: string;
  /** The bech32 prefix of addresses. */
  readonly prefix: string;
  readonly dev: boolean;
  readonly height: bigint;
  /** Time of the latest block. */
  readonly time: string;
  readonly denominations: readonly Denomination[];
}

export async function fetchChain(rpc: Rpc): Promise<Chain> {
  const [status, { bech32Prefix }, metadatas] = await Promise.all([
    fetchStatus(rpc),
    queryApp(rpc, {
      path: "/cosmos.auth.v1beta1.Query/Bech32Prefix",
      method: authQueryWires.Bech32Prefix,
      request: {},
    }),
    allPages(async (page) => {
      const { metadatas: items, pagination } = await queryApp(rpc, {
        path: "/cosmos.bank.v1beta1.Query/DenomsMetadata",
        method: bankQueryWires.DenomsMetadata,
        request: { pagination: page },
      });
      return { items, pagination };
    }),
  ]);
  const denominations = metadatas.map(({ base, display, denomUnits }) => ({
    base,
    display,
    exponent: denomUnits.find(({ denom }) => denom === display)?.exponent ?? 0,
  }));
  const { chainId, dev, height, time } = status;
  return { chainId, prefix: bech32Prefix, dev, height, time, denominations };
}
