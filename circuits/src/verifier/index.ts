/**
 * Whether a proof holds: Groth16 on BN254, many at a time. Keys come first, since a bad one proves
 * anything; then numbers and points in their one spelling; then the pairings.
 */
export { acceptableKey } from "./acceptable-key.ts";
export { proofBytes, type ProofToCheck } from "./read-proof.ts";
export { createVerifier, type Verifier } from "./verifier.ts";
export type { ProofFault } from "./proof-fault.ts";
export { KeyError, keyFromJson, type KeyErrorCode, type VerificationKey } from "#verification-key";
