import { ChainError } from "@pyralog/chain/base";

/**
 * - `AMOUNT_INVALID`: a record's field cannot be summed under the total's terms.
 * - `TOTAL_FILE_INVALID`: the file is not the canonical encoding of a total's proof or part.
 * - `TOTAL_FALSE`: the proof does not hold, or does not match the commitments on the chain.
 * - `TOTALS_MISMATCH`: the proofs overlap, leave a gap, or sum different fields.
 * - `PROOF_FAILED`: the prover failed.
 */
type Code =
  | "AMOUNT_INVALID"
  | "TOTAL_FILE_INVALID"
  | "TOTAL_FALSE"
  | "TOTALS_MISMATCH"
  | "PROOF_FAILED";

export class TotalsError extends ChainError<Code> {
  constructor(code: Code, message: string) {
    super({ code, message });
  }
}
