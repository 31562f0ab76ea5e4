import { ChainError } from "@pyralog/chain/base";

/**
 * - `USAGE`: an invalid argument or option.
 * - `SECRET_TYPED`: a mnemonic or secret key was typed where others could see it.
 * - `CANNOT_ASK`: a prompt is needed, but there is no terminal.
 * - `REFUSED_BY_USER`: the user said no.
 * - `FUNDS_INSUFFICIENT`: the account cannot pay the amount and the highest fee.
 * - `RECIPIENT_CANNOT_PAY`: coins sent to this address could never be spent.
 * - `TX_FAILED`: the transaction was refused, or failed in its block.
 * - `TX_ABORTED`: not every cluster agreed, so nothing was changed anywhere.
 * - `TX_UNKNOWN`: no block holds a transaction of this hash.
 * - `NOT_FINAL`: the wait for a block timed out.
 * - `KEY_UNKNOWN`: the cluster has no such record.
 * - `GRANT_UNKNOWN`: the cluster has no such grant.
 * - `PROOF_FAILED`: there is no proof for a private transfer, so it was not sent.
 * - `POOL_CLOSED`: the chain has no shielded pool yet.
 * - `RECEIPT_FALSE`: the chain holds no payment that matches the receipt.
 * - `RECORD_PROOF_FALSE`: a record's proof does not match a commitment on the chain.
 * - `PROOF_FALSE`: a proof does not hold under the key, or not for this request and prover.
 * - `REQUEST_CLOSED`: the request has expired, or another proof has earned the bounty.
 * - `STATE_UNREADABLE`: the key cannot decrypt the state of a private contract.
 * - `ROLLUP_UNKNOWN`: the chain has no such rollup.
 * - `ROLLUP_FROZEN`: the rollup takes no more batches; only exits are possible.
 * - `NO_SEQUENCER`: no sequencer of this rollup answers at the URL.
 * - `OPERATION_REFUSED`: the sequencer did not accept the signed operation.
 * - `OPERATION_DROPPED`: an accepted operation became invalid before a batch held it.
 * - `REPLICA_UNAVAILABLE`: the node does not serve a storage deal's replica.
 * - `REPLICA_INVALID`: a replica does not match its root, or the owner's key.
 * - `CALL_FAILED`: the contract call would fail, so nothing was sent.
 * - `CONTRACT_UNKNOWN`: there is no contract at the address.
 * - `ACCOUNT_UNKNOWN`: the chain has no such account, so it cannot pay.
 */
export type CommandErrorCode =
  | "USAGE"
  | "SECRET_TYPED"
  | "CANNOT_ASK"
  | "REFUSED_BY_USER"
  | "FUNDS_INSUFFICIENT"
  | "RECIPIENT_CANNOT_PAY"
  | "TX_FAILED"
  | "TX_ABORTED"
  | "TX_UNKNOWN"
  | "NOT_FINAL"
  | "KEY_UNKNOWN"
  | "GRANT_UNKNOWN"
  | "PROOF_FAILED"
  | "POOL_CLOSED"
  | "RECEIPT_FALSE"
  | "RECORD_PROOF_FALSE"
  | "PROOF_FALSE"
  | "REQUEST_CLOSED"
  | "STATE_UNREADABLE"
  | "ROLLUP_UNKNOWN"
  | "ROLLUP_FROZEN"
  | "NO_SEQUENCER"
  | "OPERATION_REFUSED"
  | "OPERATION_DROPPED"
  | "REPLICA_UNAVAILABLE"
  | "REPLICA_INVALID"
  | "CALL_FAILED"
  | "CONTRACT_UNKNOWN"
  | "ACCOUNT_UNKNOWN";

/** The message says what happened and what to type next. */
export class CommandError extends ChainError<CommandErrorCode> {}

export function usage(message: string): CommandError {
  return new CommandError({ code: "USAGE", message });
}
