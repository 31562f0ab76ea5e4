import { ChainError } from "@pyralog/chain/base";

/**
 * - `AMOUNT_INVALID`: the text is not an amount, has too many decimals, or is too large.
 * - `DENOM_UNKNOWN`: a unit that this chain does not have.
 * - `ADDRESS_INVALID`: the text is not an address of this chain.
 */
export type RenderErrorCode = "AMOUNT_INVALID" | "DENOM_UNKNOWN" | "ADDRESS_INVALID";

export class RenderError extends ChainError<RenderErrorCode> {}
