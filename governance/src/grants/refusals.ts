/** The errors of the SDK's x/authz/errors.go and x/feegrant/errors.go. */
import type { Refusal } from "@pyralog/chain/execution";

/**
 * - `NO_AUTHORIZATION`: the message's signer has not granted its type to the grantee.
 * - `INVALID_EXPIRATION`: the expiration is not a time in the future.
 * - `UNKNOWN_AUTHORIZATION`: not a generic, send or stake authorization.
 * - `AUTHORIZATION_EXPIRED`: the grant has expired, but is not yet deleted.
 * - `GRANTEE_IS_GRANTER`: an account grants to itself.
 * - `NOT_ONE_SIGNER`: a nested message needs more than one signature.
 */
export const authzRefusals = {
  NO_AUTHORIZATION: authz("NO_AUTHORIZATION", [2, "authorization not found"]),
  INVALID_EXPIRATION: authz("INVALID_EXPIRATION", [
    3,
    "expiration time of authorization should be more than current time",
  ]),
  UNKNOWN_AUTHORIZATION: authz("UNKNOWN_AUTHORIZATION", [4, "unknown authorization type"]),
  AUTHORIZATION_EXPIRED: authz("AUTHORIZATION_EXPIRED", [6, "authorization expired"]),
  GRANTEE_IS_GRANTER: authz("GRANTEE_IS_GRANTER", [7, "grantee and granter should be different"]),
  NOT_ONE_SIGNER: authz("NOT_ONE_SIGNER", [
    9,
    "authorization can be given to msg with only one signer",
  ]),
} as const;

/**
 * - `FEE_LIMIT_EXCEEDED`: the fee is more than the allowance, or its period, has left.
 * - `ALLOWANCE_EXPIRED`: the allowance has expired, but is not yet deleted.
 * - `INVALID_DURATION`: a period or a time is out of range.
 * - `NO_ALLOWANCE`: not a basic, periodic or allowed-message allowance.
 * - `NO_MESSAGES`: an allowed-message allowance lists no type.
 * - `MESSAGE_NOT_ALLOWED`: the transaction has a message that the allowance does not list.
 * - `ALLOWANCE_NOT_FOUND`: the granter has given the grantee no allowance.
 */
export const feegrantRefusals = {
  FEE_LIMIT_EXCEEDED: feegrant("FEE_LIMIT_EXCEEDED", [2, "fee limit exceeded"]),
  ALLOWANCE_EXPIRED: feegrant("ALLOWANCE_EXPIRED", [3, "fee allowance expired"]),
  INVALID_DURATION: feegrant("INVALID_DURATION", [4, "invalid duration"]),
  NO_ALLOWANCE: feegrant("NO_ALLOWANCE", [5, "no allowance"]),
  NO_MESSAGES: feegrant("NO_MESSAGES", [6, "allowed messages are empty"]),
  MESSAGE_NOT_ALLOWED: feegrant("MESSAGE_NOT_ALLOWED", [7, "message not allowed"]),
  ALLOWANCE_NOT_FOUND: {
    code: "ALLOWANCE_NOT_FOUND",
    codespace: "sdk",
    number: 38,
    text: "fee-grant not found",
  },
} as const;

function authz(code: string, [number, text]: readonly [number, string]): Refusal {
  return { code, codespace: "authz", number, text };
}

function feegrant(code: string, [number, text]: readonly [number, string]): Refusal {
  return { code, codespace: "feegrant", number, text };
}
