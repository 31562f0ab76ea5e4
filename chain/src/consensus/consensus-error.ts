import { ChainError } from "#base";

/**
 * - `SIGN_RECORD_MALFORMED`: the bytes are no sign record, or one that contradicts itself.
 * - `WAL_ENTRY_MALFORMED`: the bytes are no entry of the consensus WAL.
 * - `REORGANISATION_TOO_DEEP`: under proof of work, a chain with more work replaces a final block.
 */
export type ConsensusErrorCode =
  | "SIGN_RECORD_MALFORMED"
  | "WAL_ENTRY_MALFORMED"
  | "REORGANISATION_TOO_DEEP";

/** Consensus cannot go on: its own bytes do not read back, or finality was broken. */
export class ConsensusError extends ChainError<ConsensusErrorCode> {}
