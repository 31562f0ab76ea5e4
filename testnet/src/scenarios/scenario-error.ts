import { ChainError } from "@pyralog/chain/base";

/**
 * - `NODE_ENDED`: a node exited unexpectedly.
 * - `BLOCK_FORGED`: a node answers with a block that does not hash to the id that it gives.
 * - `TX_LOST`: an acknowledged transaction is missing or differs.
 * - `EVIDENCE_FOUND`: a block holds evidence against a validator.
 * - `DAMAGE_SILENT`: corrupt data was read without an error.
 * - `CUT_LEAKS`: a node that was cut off still took part, so the test proved nothing.
 * - `DATA_LOST`: an acknowledged record is missing or was written twice.
 * - `TOO_SLOW`: a lagging node catches up too slowly.
 * - `CAP_UNAVAILABLE`: a node's memory cannot be limited.
 */
export type ScenarioErrorCode =
  | "NODE_ENDED"
  | "BLOCK_FORGED"
  | "TX_LOST"
  | "EVIDENCE_FOUND"
  | "DAMAGE_SILENT"
  | "CUT_LEAKS"
  | "DATA_LOST"
  | "TOO_SLOW"
  | "CAP_UNAVAILABLE";

export class ScenarioError extends ChainError<ScenarioErrorCode> {}
