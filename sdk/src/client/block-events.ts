/** The events that a block emits outside its transactions. */
import { eventFrom, type FoundEvent } from "./find-tx.ts";
import { bigintAt, listAt } from "./json.ts";
import type { Rpc } from "./rpc.ts";

/** One page of the blocks that match a query, the newest first. */
export async function searchBlocks(
  rpc: Rpc,
  { query, page, size }: { readonly query: string; readonly page: number; readonly size: number },
): Promise<{ readonly total: number; readonly heights: readonly bigint[] }> {
  const paging = { page: String(page), per_page: String(size), order_by: "desc" };
  const answer = await rpc.call("block_search", { query, ...paging });
  const heights = listAt(answer, "blocks").map((one) => bigintAt(one, "block", "header", "height"));
  return { total: Number(bigintAt(answer, "total_count")), heights };
}

export async function fetchBlockEvents(rpc: Rpc, height: bigint): Promise<readonly FoundEvent[]> {
  const answer = await rpc.call("block_results", { height: String(height) });
  return listAt(answer, "finalize_block_events").map(eventFrom);
}
