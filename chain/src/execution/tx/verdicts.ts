/** What is known of proofs: their checks take too long for whoever executes transactions. */
import type { OwedProof, ProofVerdict } from "#abci";
import { bigEndian, bytesFromHex, concatBytes, latin1FromBytes } from "#base";
import { sha256 } from "#crypto";

/** Names the question, so that one verdict serves the pool, the proposal and the block. */
export function createOwedProof(claim: Omit<OwedProof, "id">): OwedProof {
  const { key, inputs, proof } = claim;
  const values = inputs.map((input) => bigEndian(input, 32));
  const count = bigEndian(BigInt(inputs.length), 4);
  const id = latin1FromBytes(sha256(concatBytes([bytesFromHex(key), count, ...values, proof])));
  return { ...claim, id };
}

/**
 * The latest verdicts, bad ones apart from good ones: whoever sends false proofs pushes out nothing
 * that others have proved.
 */
export class Verdicts {
  readonly #max: number;
  readonly #valid = new Set<string>();
  readonly #invalid = new Set<string>();

  constructor(max: number) {
    this.#max = max;
  }

  /** Nothing where nobody has checked it, or too long ago. */
  find(id: string): boolean | undefined {
    if (this.#valid.has(id)) return true;
    return this.#invalid.has(id) ? false : undefined;
  }

  settle(verdicts: readonly ProofVerdict[]): void {
    for (const { id, isValid } of verdicts) {
      const known = isValid ? this.#valid : this.#invalid;
      known.delete(id);
      known.add(id);
      const [oldest] = known;
      if (known.size > this.#max && oldest !== undefined) known.delete(oldest);
    }
  }
}
