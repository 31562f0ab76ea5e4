import type { Rpc } from "#client";
import { ProvedRpc } from "./proved-rpc.ts";
import { followHead, type TrustOptions } from "./verified-head.ts";

/** For the library: each call of the result returns an RPC whose answers are proved at the head. */
export async function provedReads(rpc: Rpc, options: TrustOptions): Promise<() => Promise<Rpc>> {
  const head = await followHead(rpc, options);
  return async () => new ProvedRpc(rpc, await head());
}
