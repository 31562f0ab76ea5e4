/** Exit codes. Scripts rely on them. */
import { ChainError } from "@pyralog/chain/base";

export const exitCodes = {
  done: 0,
  failedOnChain: 1,
  usage: 2,
  nodeUnreachable: 3,
  refusedByUser: 4,
  notFinal: 5,
  fundsInsufficient: 6,
  proofFailed: 7,
} as const;

export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes];

const byCode: ReadonlyMap<string, ExitCode> = new Map<string, ExitCode>([
  ["NODE_UNREACHABLE", exitCodes.nodeUnreachable],
  ["ANSWER_MALFORMED", exitCodes.nodeUnreachable],
  ["STAMP_TOO_HARD", exitCodes.nodeUnreachable],
  ["RPC_REFUSED", exitCodes.failedOnChain],
  ["QUERY_REFUSED", exitCodes.failedOnChain],
  ["TX_FAILED", exitCodes.failedOnChain],
  ["TX_ABORTED", exitCodes.failedOnChain],
  ["TX_UNKNOWN", exitCodes.failedOnChain],
  ["CALL_FAILED", exitCodes.failedOnChain],
  ["CONTRACT_UNKNOWN", exitCodes.failedOnChain],
  ["ACCOUNT_UNKNOWN", exitCodes.fundsInsufficient],
  ["FUNDS_INSUFFICIENT", exitCodes.fundsInsufficient],
  ["REFUSED_BY_USER", exitCodes.refusedByUser],
  ["NOT_FINAL", exitCodes.notFinal],
  ["POOL_CLOSED", exitCodes.failedOnChain],
  ["ROLLUP_UNKNOWN", exitCodes.failedOnChain],
  ["ROLLUP_FROZEN", exitCodes.failedOnChain],
  ["ROLLUP_DATA_INVALID", exitCodes.nodeUnreachable],
  ["NO_SEQUENCER", exitCodes.nodeUnreachable],
  ["OPERATION_REFUSED", exitCodes.failedOnChain],
  ["OPERATION_DROPPED", exitCodes.failedOnChain],
  ["PROOF_FAILED", exitCodes.proofFailed],
  ["PROOF_FALSE", exitCodes.proofFailed],
  ["REQUEST_CLOSED", exitCodes.failedOnChain],
  ["STATE_UNREADABLE", exitCodes.failedOnChain],
  ["NO_CONTRIBUTIONS", exitCodes.proofFailed],
  ["DEVELOPMENT_TAU", exitCodes.proofFailed],
  ["TRANSCRIPT_INVALID", exitCodes.proofFailed],
  ["RESULT_INVALID", exitCodes.proofFailed],
  ["FILE_UNEXPECTED", exitCodes.proofFailed],
  ["CIRCUIT_UNEXPECTED", exitCodes.proofFailed],
  ["SQL_BUSY", exitCodes.failedOnChain],
  ["SQL_TIMEOUT", exitCodes.failedOnChain],
  ["SQL_MEMORY", exitCodes.failedOnChain],
  ["SQL_RESULT_TOO_LARGE", exitCodes.failedOnChain],
  ["SQL_FAILED", exitCodes.failedOnChain],
  ["MAILBOX_FULL", exitCodes.failedOnChain],
  ["ACTOR_FAILED", exitCodes.failedOnChain],
  ["REPLY_TIMEOUT", exitCodes.notFinal],
  ["REPLICA_UNAVAILABLE", exitCodes.nodeUnreachable],
  ["REPLICA_INVALID", exitCodes.proofFailed],
  ["RECEIPT_FALSE", exitCodes.proofFailed],
  ["RECORD_PROOF_FALSE", exitCodes.proofFailed],
  ["HISTORY_PROOF_INVALID", exitCodes.proofFailed],
  ["HISTORY_AUDIT_FAILED", exitCodes.proofFailed],
  ["HISTORY_NOT_ANCHORED", exitCodes.notFinal],
  ["HISTORY_STALLED", exitCodes.notFinal],
  ["TOTAL_FALSE", exitCodes.proofFailed],
]);

/** The Cosmos SDK's code for insufficient funds. */
const fundsCode = 5;

export function exitCodeOf(error: unknown): ExitCode {
  if (!(error instanceof ChainError)) return exitCodes.failedOnChain;
  if (isFundsRefusal(error)) return exitCodes.fundsInsufficient;
  if (error.facts["codespace"] === "proof") return exitCodes.proofFailed;
  return byCode.get(error.code) ?? exitCodes.usage;
}

function isFundsRefusal(error: ChainError): boolean {
  return error.facts["codespace"] === "sdk" && error.facts["appCode"] === fundsCode;
}
