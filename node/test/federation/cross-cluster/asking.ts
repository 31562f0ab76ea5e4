import { ok, refused } from "@pyralog/chain/base";
import type { Chain } from "@pyralog/testnet/kit";
import type { AskApplication } from "../../../src/federation/cross-cluster/ask-application.ts";

/** Asks an in-memory chain as a node asks its application. */
export function asking(chain: Chain): AskApplication {
  return ({ path, wires, request }) => {
    const { code, value, log } = chain.query(path, { data: wires.request.encode(request) });
    return Promise.resolve(code === 0 ? ok(wires.response.decode(value)) : refused(log));
  };
}
