/** Shielded pool queries. A wallet reads all transfers, so it never reveals its own notes. */
import * as shieldedWires from "@pyralog/circuits/wires";
import { queryApp } from "../query-app.ts";
import type { Rpc } from "../rpc.ts";

const path = (method: string): string => `/pyralog.shielded.v1.Query/${method}`;
const { Pool, Transfers } = shieldedWires.queryWires;

export function fetchPool(rpc: Rpc): Promise<shieldedWires.Pool> {
  return queryApp(rpc, { path: path("Pool"), method: Pool, request: {} });
}

/** Returns one page of transfers, starting at index `from`. */
export async function fetchTransfers(
  rpc: Rpc,
  request: { readonly from: bigint; readonly limit: number },
): Promise<readonly shieldedWires.StoredTransfer[]> {
  const method = Transfers;
  return (await queryApp(rpc, { path: path("Transfers"), method, request })).transfers;
}
