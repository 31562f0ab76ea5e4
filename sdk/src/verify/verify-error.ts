import { ChainError } from "@pyralog/chain/base";

/**
 * - `PROOF_FAILED`: a header or a value of the node does not verify.
 * - `NOT_PROVABLE`: no proof can show the answer, so the node was not asked for it.
 */
export class VerifyError extends ChainError<"PROOF_FAILED" | "NOT_PROVABLE"> {}

export function notProvable(what: string): VerifyError {
  const message = `${what} cannot be proved; without verification, the node's word is taken for it`;
  return new VerifyError({ code: "NOT_PROVABLE", message });
}
