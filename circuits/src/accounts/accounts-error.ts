import { ChainError, refused, type Result } from "@pyralog/chain/base";

/**
 * - `OPERATION_INVALID`: a field is out of range, or the encoding is malformed.
 * - `SIGNATURE_INVALID`: not signed by the enclosed key for this chain, rollup and content.
 * - `ACCOUNT_UNKNOWN`: the owner has no account in this rollup.
 * - `KEY_MISMATCH`: the account has another signing key, or none yet.
 * - `NONCE_MISMATCH`: a replay, or an earlier operation is missing.
 * - `BALANCE_TOO_LOW`: amount and fee exceed the balance.
 * - `TREE_FULL`: there is no room for another account.
 * - `BATCH_DATA_INVALID`: not canonical batch data, or it does not follow from the tree.
 */
export type AccountsErrorCode =
  | "OPERATION_INVALID"
  | "SIGNATURE_INVALID"
  | "ACCOUNT_UNKNOWN"
  | "KEY_MISMATCH"
  | "NONCE_MISMATCH"
  | "BALANCE_TOO_LOW"
  | "TREE_FULL"
  | "BATCH_DATA_INVALID";

export class AccountsError extends ChainError<AccountsErrorCode> {}

export type Checked<Value> = Result<Value, AccountsError>;

export function refusal(code: AccountsErrorCode, message: string): Checked<never> {
  return refused(new AccountsError({ code, message }));
}
