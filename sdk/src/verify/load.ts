/** Verification imports the modules' code, so it is loaded on demand. */
import type { Rpc } from "#client";
import type { TrustOptions } from "./verified-head.ts";

/** For the library: each call of the result returns an RPC whose answers are proved at the head. */
export async function provedReads(rpc: Rpc, options: TrustOptions): Promise<() => Promise<Rpc>> {
  const { followHead } = await import("./verified-head.ts");
  const { ProvedRpc } = await import("./proved-rpc.ts");
  const head = await followHead(rpc, options);
  return async () => new ProvedRpc(rpc, await head());
}
