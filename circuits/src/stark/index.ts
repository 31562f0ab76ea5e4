/**
 * STARKs for batches of Merkle-tree balance updates, and the tree's hash: Winterfell and our AIR
 * (circuits/stark) as WebAssembly. Everything is synchronous, and the module loads at first use.
 * Proofs need no trusted setup, and hide nothing. See docs/internals/stark.md.
 */
export { digestFrom, hashLeaf, hashNode, isDigest, limbsOf, rootOfPath } from "./digest.ts";
export { starkDepth, starkKeyId, starkProofBytesMax, updatesMax } from "./limits.ts";
export { loadStark } from "./program.ts";
export {
  buildTrace,
  provenBitsOf,
  proveTrace,
  starkFaultOf,
  violationsOf,
  type StarkFault,
} from "./protocol.ts";
export {
  encodeStatement,
  encodeWitness,
  type TreeStatement,
  type TreeUpdate,
  type UpdateWitness,
} from "./statement.ts";
