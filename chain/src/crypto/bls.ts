/**
 * BLS12-381 with public keys in G1 and signatures in G2, in the proof-of-possession ciphersuite of
 * draft-irtf-cfrg-bls-signature. Points are compressed.
 */

export const blsPublicKeyBytes = 48;
export const blsSignatureBytes = 96;

interface BlsClaim {
  /** Each must have a verified proof of possession, or one of them can cancel the others. */
  readonly publicKeys: readonly Uint8Array[];
  readonly message: Uint8Array;
  readonly signature: Uint8Array;
}

export interface BlsVerifier {
  /** FastAggregateVerify. False for no keys, malformed points and the point at infinity. */
  verify(claim: BlsClaim): boolean;
}

export interface BlsKey {
  readonly publicKey: Uint8Array;
  sign(message: Uint8Array): Uint8Array;
}

export interface Bls extends BlsVerifier {
  /** KeyGen, from at least 32 secret bytes. */
  deriveKey(seed: Uint8Array): BlsKey;
  /** The sum of one or more signatures that were verified. */
  aggregate(signatures: readonly Uint8Array[]): Uint8Array;
}
