/**
 * The rollup's off-chain model, shared by the chain, the sequencer and the wallet: accounts, their
 * tree, signed operations, batch data, and the statement that a batch proves. Pure and synchronous.
 */
export { AccountTree, emptyRoot } from "./account-tree.ts";
export { isAccountInTree, type Account, type AccountProof } from "./account.ts";
export { AccountsError, type AccountsErrorCode } from "./accounts-error.ts";
export { decodeBatch, encodeBatch, operationBytesMax } from "./batch-data.ts";
export { buildBatch, type Batch, type BatchOrder, type Signals } from "./batch.ts";
export {
  domainOf,
  intentHashOf,
  signIntent,
  verifyIntent,
  type Action,
  type Intent,
  type SignedIntent,
  type VerifiedIntent,
} from "./intent.ts";
export {
  accountsMax,
  amountEnd,
  batchSizeDefault,
  feeEnd,
  operationsMax,
  pathLength,
  queueRoom,
  treeDepth,
} from "./limits.ts";
export type { Operation } from "./operation.ts";
export { keysFromSecret, type RollupKeys } from "./signature.ts";
export { decodeSigned, encodeSigned } from "./signed-encoding.ts";
export { publicInputCount, publicInputsOf, type BatchStatement } from "./statement.ts";
export { applyRequest, replayBatch, type Request } from "./transition.ts";
