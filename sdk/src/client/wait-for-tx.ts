import { sleep } from "#platform";
import { ClientError } from "./client-error.ts";
import { findTx, searchTxs, type FoundTx } from "./find-tx.ts";
import type { Rpc } from "./rpc.ts";

const pollMs = 200;

/**
 * Polls until the transaction is in a block; returns undefined on timeout. Failed requests are
 * retried once the node has responded, since a caller that gave up might pay twice. @throws
 * ClientError if a request fails before the node has ever responded
 */
export async function waitForTx(
  rpc: Rpc,
  options: {
    /** With 0x, it may also be the hash that Ethereum's wallets show. */
    readonly hash: string;
    readonly timeoutMs: number;
    /** The node has answered this client already. */
    readonly hasAnswered: boolean;
  },
): Promise<FoundTx | undefined> {
  const end = performance.now() + options.timeoutMs;
  let { hasAnswered } = options;
  for (;;) {
    try {
      const found = await findByEither(rpc, options.hash);
      if (found !== undefined) return found;
      hasAnswered = true;
    } catch (error) {
      if (!hasAnswered || !(error instanceof ClientError)) throw error;
    }
    if (performance.now() > end) return undefined;
    await sleep(pollMs);
  }
}

async function findByEither(rpc: Rpc, hash: string): Promise<FoundTx | undefined> {
  if (!hash.startsWith("0x")) return findTx(rpc, hash);
  const search = { query: `ethereum_tx.hash='${hash}'`, page: 1, size: 1 };
  return (await findTx(rpc, hash.slice(2))) ?? (await searchTxs(rpc, search)).txs[0];
}
