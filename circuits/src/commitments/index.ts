/**
 * Data commitments: the Merkle root of a cluster's records at one revision, and the opening of one
 * record. Leaves are salted and sorted by key. Pure and synchronous.
 */
export {
  leafOf,
  opensRoot,
  pairHash,
  recordsMax,
  rootOf,
  saltOf,
  wordOf,
  type DataRecord,
  type RecordOpening,
  type Scope,
} from "./commitment.ts";
export { hashTree, siblingsOf } from "./record-tree.ts";
