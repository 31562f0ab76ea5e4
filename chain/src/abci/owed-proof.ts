/**
 * Checks that take long: whoever calls the application has them done elsewhere, and hands the
 * verdicts in. The application never waits for one, and never guesses.
 */

/** A zero-knowledge proof, and what it is to prove. */
export interface OwedProof {
  /** A hash of all the rest, as Latin-1: a verdict is good wherever the same question comes up. */
  readonly id: string;
  /** The verification key's hash, in hexadecimal. */
  readonly key: string;
  /** The file of that hash; absent on a chain without the key registry. */
  readonly keyFile?: Uint8Array | undefined;
  /** The statement's public values, each below the field's order. */
  readonly inputs: readonly bigint[];
  readonly proof: Uint8Array;
}

export interface ProofVerdict {
  readonly id: string;
  readonly isValid: boolean;
}

/**
 * A block cannot be judged before these proofs are: thrown out of the work on a proposal or a
 * decided block, which changes nothing and is begun again once `settle` has the verdicts.
 */
export class ProofsOwed extends Error {
  override readonly name = "ProofsOwed";
  readonly proofs: readonly OwedProof[];

  constructor(proofs: readonly OwedProof[]) {
    super(`${proofs.length} proofs have no verdict yet`);
    this.proofs = proofs;
  }
}
