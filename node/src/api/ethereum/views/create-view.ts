/** A node as Ethereum's JSON-RPC sees it, made of what the chain's own RPC reads and asks. */
import type { Mempool } from "@pyralog/chain/mempool";
import type { Block, Height } from "@pyralog/chain/types";
import type { ChainView } from "../chain-view.ts";
import type { Awaitable, RpcBackend } from "#api/comet";
import { programVersion } from "#config";
import type { Query } from "./ask.ts";
import { createBlockView } from "./block-view.ts";
import { createPoolView } from "./pool-view.ts";
import { createStateView } from "./state-view.ts";

/** As geth has it: what runs, in which version, where, and on what. */
const clientVersion = [
  "Pyralog",
  `v${programVersion()}`,
  `${process.platform}-${process.arch}`,
  `node${process.versions.node}`,
].join("/");

/** As much of the RPC's backend as is needed here. */
export interface ViewBackend {
  readonly blocks: Pick<RpcBackend["blocks"], "base" | "height"> & {
    block(height: Height): Awaitable<Pick<Block, "txs"> | undefined>;
  };
  readonly states: Pick<RpcBackend["states"], "results">;
  readonly index: Pick<RpcBackend["index"], "searchBlocks" | "searchTxs">;
  readonly pool: Pick<RpcBackend["pool"], "submit">;
  readonly application: Pick<RpcBackend["application"], "query">;
  readonly node: Pick<RpcBackend["node"], "peers" | "subscribe" | "syncing">;
}

export function createEthereumView(
  backend: ViewBackend,
  mempool: Pick<Mempool, "ofSender" | "sent">,
): ChainView {
  const { application, pool, node } = backend;
  const query: Query = async (request) => application.query(request);
  return {
    blocks: createBlockView(backend, query),
    states: createStateView(query),
    pool: createPoolView({ mempool, pool, query }),
    node: {
      version: () => clientVersion,
      syncing: () => node.syncing(),
      peers: () => node.peers().length,
    },
  };
}
