import { nodeServiceWires } from "@pyralog/chain/codec";
import { queryApp } from "../query-app.ts";
import type { Rpc } from "../rpc.ts";

/** The least that this node takes for a unit of gas, in base units, rounded up. */
export async function fetchGasPrice(rpc: Rpc, denom: string): Promise<bigint> {
  const path = "/cosmos.base.node.v1beta1.Service/Config";
  const query = { path, method: nodeServiceWires.Config, request: {} };
  const { minimumGasPrice } = await queryApp(rpc, query);
  const own = minimumGasPrice.split(",").find((price) => price.replace(/^[\d.]+/, "") === denom);
  const [, whole = "0", fraction = ""] = /^(\d+)(?:\.(\d+))?/.exec(own ?? "") ?? [];
  return BigInt(whole) + (/[1-9]/.test(fraction) ? 1n : 0n);
}
