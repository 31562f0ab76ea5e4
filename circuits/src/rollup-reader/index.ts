/**
 * Follows a rollup through the chain's queries alone, for sequencers and wallets: its account tree,
 * its queue, and the signed operations that its batches made final.
 */
export { operationHashOf } from "./operation-hash.ts";
export { queryRollup, type QueryChain } from "./query-rollup.ts";
export {
  RollupReader,
  withQueue,
  type Checkpoint,
  type FinalBatch,
  type QueuedRequest,
  type RollupView,
} from "./rollup-reader.ts";
