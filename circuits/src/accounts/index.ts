/**
 * The rollup's off-chain model, shared by the chain, the sequencer and the wallet: accounts, their
 * tree, signed operations, batch data, and the statement that a batch proves. Pure and synchronous.
 */
export { AccountTree, emptyRoot, starkEmptyRoot } from "./account-tree.ts";
export { isAccountInTree, type Account, type AccountProof } from "./account.ts";
export { AccountsError, type AccountsErrorCode } from "./accounts-error.ts";
export { decodeBatch, encodeBatch, operationBytesMax } from "./batch-data.ts";
export { buildBatch, type Batch, type BatchOrder, type Signals } from "./batch.ts";
export {
  domainOf,
  intentHashOf,
  signIntent,
  verifyIntent,
  verifyStarkIntent,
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
  groth16BatchSizeMax,
  operationsMax,
  pathLength,
  queueRoom,
  starkBatchSizeDefault,
  starkBatchSizeMax,
  treeDepth,
} from "./limits.ts";
export type { Operation } from "./operation.ts";
export { chooseSystem, systemOf, type ProofSystem } from "./proof-system.ts";
export { keysFromSecret, type RollupKeys } from "./signature.ts";
export { decodeSigned, encodeSigned } from "./signed-encoding.ts";
export {
  buildStarkBatch,
  claimFromInputs,
  inputsFromClaim,
  type StarkBatch,
} from "./stark-batch.ts";
export { isAccountInStarkTree } from "./stark-leaf.ts";
export {
  batchFaultOf,
  starkBatchProofBytesMax,
  starkInputOf,
  verifyTransition,
  type StarkInput,
  type TransitionClaim,
} from "./stark-proof.ts";
export { starkKeysFromSecret, type StarkKeys } from "./stark-signature.ts";
export { updateCountOf } from "./stark-statement.ts";
export { publicInputCount, publicInputsOf, type BatchStatement } from "./statement.ts";
export { applyRequest, replayBatch, type Request } from "./transition.ts";
