import { ChainError } from "@pyralog/chain/base";

export function unsupported(message: string): ChainError {
  return new ChainError({ code: "SIGNER_UNSUPPORTED", message });
}

export function refusedBy(cause: unknown): never {
  const message = `the wallet refused: ${messageOf(cause)}`;
  throw new ChainError({ code: "SIGNER_REFUSED", message, cause });
}

/** The wallet's answer is malformed, or is not for what it was asked to sign. */
export function answeredWrongly(what: string, cause?: unknown): ChainError {
  const message = `nothing was sent, because the wallet ${what}`;
  return new ChainError({ code: "SIGNER_REFUSED", message, cause });
}

/** Wallets reject with errors of their own, or with plain objects. */
export function messageOf(cause: unknown): string {
  const hasMessage = typeof cause === "object" && cause !== null && "message" in cause;
  return String(hasMessage ? cause.message : cause);
}
