/** Shielded pool queries. A wallet reads all transfers, so it never reveals its own notes. */
import * as shieldedWires from "@pyralog/circuits/wires";
import { allPages } from "../all-pages.ts";
import { queryApp } from "../query-app.ts";
import type { Rpc } from "../rpc.ts";

const path = (method: string): string => `/pyralog.shielded.v1.Query/${method}`;
const { Pool, Reservations, Transfers } = shieldedWires.queryWires;

export function fetchPool(rpc: Rpc): Promise<shieldedWires.Pool> {
  return queryApp(rpc, { path: path("Pool"), method: Pool, request: {} });
}

/** The notes that pending cross-cluster transactions have reserved. */
export function fetchReservations(rpc: Rpc): Promise<readonly shieldedWires.Reserved[]> {
  return allPages(async (page) => {
    const query = { path: path("Reservations"), method: Reservations };
    const { reservations, pagination } = await queryApp(rpc, {
      ...query,
      request: { pagination: page },
    });
    return { items: reservations, pagination };
  });
}

/** Returns one page of transfers, starting at index `from`. */
export async function fetchTransfers(
  rpc: Rpc,
  request: { readonly from: bigint; readonly limit: number },
): Promise<readonly shieldedWires.StoredTransfer[]> {
  const method = Transfers;
  return (await queryApp(rpc, { path: path("Transfers"), method, request })).transfers;
}
