/**
 * Ethereum's JSON-RPC over a node, so that wallets and tools made for Ethereum work unchanged. It
 * translates: what a transaction does is the contracts' module's affair, which it asks by queries.
 * Methods and shapes are those of ethereum/execution-apis, errors have geth's words.
 */
export type {
  BlockContents,
  CallOutcome,
  CallRequest,
  ChainView,
  WaitingTx,
} from "./chain-view.ts";
export { createEthereumServer } from "./ethereum-server.ts";
export { limits as ethereumLimits } from "./limits.ts";
export type { ViewBackend } from "./views/view-backend.ts";
export { createEthereumView } from "./views/create-view.ts";
