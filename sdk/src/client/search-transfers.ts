import { bytesFromBase64 } from "@pyralog/chain/base";
import { listAt, textAt } from "./json.ts";
import type { Rpc } from "./rpc.ts";

export interface TransferTx {
  readonly hash: string;
  readonly tx: Uint8Array;
}

/** The most results that a node returns at once. */
export const transferPageSize = 100n;

/**
 * The transactions of a whole page of the shielded pool's transfers, so that the node does not
 * learn which one matters. Those of pruned blocks, or of a chain before a restart, are missing.
 */
export async function searchTransfers(rpc: Rpc, page: bigint): Promise<readonly TransferTx[]> {
  const [from, to] = [page * transferPageSize, (page + 1n) * transferPageSize];
  const answer = await rpc.call("tx_search", {
    query: `shielded_transfer.index >= ${from} AND shielded_transfer.index < ${to}`,
    prove: false,
    page: "1",
    per_page: transferPageSize.toString(),
    order_by: "asc",
  });
  return listAt(answer, "txs").map((found) => ({
    hash: textAt(found, "hash").toUpperCase(),
    tx: bytesFromBase64(textAt(found, "tx")),
  }));
}
