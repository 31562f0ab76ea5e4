/** Merkle trees: RFC 6962 for blocks, RFC 9162 for logs, and the state tree with ICS-23 proofs. */
export { checksum } from "./checksum.ts";
export type * from "./committed-state.ts";
export { openRecord, RecordWriter } from "./record-writer.ts";
export {
  merkleInnerHash,
  merkleLeafHash,
  merkleProofs,
  merkleRoot,
  merkleRootOfHashes,
  verifyMerkleProof,
} from "./rfc6962.ts";
export type { LeafProof } from "./rfc6962.ts";
export {
  consistencyPath,
  inclusionPath,
  MerkleFrontier,
  treeRoot,
  verifyConsistency,
  verifyInclusion,
  type SubtreeHash,
  type TreeHead,
} from "./rfc9162.ts";
export { verifyStateProof, type StateClaim } from "./state-proof.ts";
export * from "./state/index.ts";
