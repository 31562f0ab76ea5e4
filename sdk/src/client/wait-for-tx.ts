import { setTimeout as sleep } from "node:timers/promises";
import { ClientError } from "./client-error.ts";
import { findTx, type FoundTx } from "./find-tx.ts";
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
      const found = await findTx(rpc, options.hash);
      if (found !== undefined) return found;
      hasAnswered = true;
    } catch (error) {
      if (!hasAnswered || !(error instanceof ClientError)) throw error;
    }
    if (performance.now() > end) return undefined;
    await sleep(pollMs);
  }
}
