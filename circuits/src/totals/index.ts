/**
 * Provable totals: the statements, files and verification of recursive proofs that committed
 * amounts have a count and a sum. It runs in browsers too, and does not read the chain. The
 * circuits are in circuits/totals; see docs/internals/totals.md.
 */
export { amountOf, textFromUnits, type Terms } from "./amount.ts";
export { chunkRecords, chunkStep, encodeSlot, slotBytes } from "./chunk.ts";
export { loadTotals, type Totals } from "./engine.ts";
export {
  decodeProofFile,
  encodeProofFile,
  isProofFile,
  type PartFile,
  type ProofFile,
  type TotalFile,
} from "./proof-file.ts";
export { Instance, proveRequest, resultOf } from "./requests.ts";
export { encodeStatement, holds, mergeStep, wrapStep, type Claim, type Step } from "./steps.ts";
export { TotalsError } from "./totals-error.ts";
export { chunksOf, joinParts, shareOf, treeOf } from "./tree.ts";
export { assertMergeable, checkTotal, type CheckedTotal } from "./verify.ts";
