/**
 * CometBFT 0.38's JSON-RPC over POST, GET and WebSocket.
 */
export type {
  Awaitable,
  BlockMeta,
  IndexedTx,
  NodeAccess,
  NodeEvent,
  NodeInfo,
  Page,
  PeerConnection,
  RoundEventName,
  RoundPlace,
  RpcBackend,
  Search,
} from "./backend.ts";
export { callOwnMethod, type OwnServices } from "./own-methods.ts";
export { queryApplication } from "./query-application.ts";
export type { AskSequencer } from "./rollup-methods.ts";
export { createRpcServer } from "./rpc-server.ts";
export { createSyncingServer } from "./syncing-server.ts";
export type { ReadDealPart } from "./storage-methods.ts";
