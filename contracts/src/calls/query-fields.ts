/** Checks the fields of a query. Each function throws a `QueryError` that names the field. */
import { amountFromText, QueryError } from "@pyralog/chain/execution";
import { createAddress, type Address } from "@pyralog/chain/types";

/** EIP-2681: an account with nonce 2^64 - 1 can send nothing. */
export const nonceMax = 2n ** 64n - 1n;

export function addressFrom(bytes: Uint8Array, field = "an address"): Address {
  if (bytes.length !== 20) throw invalid(`${field} has 20 bytes`);
  return createAddress(bytes);
}

export function wordFrom(bytes: Uint8Array, field: string): Uint8Array {
  if (bytes.length !== 32) throw invalid(`${field} has 32 bytes`);
  return bytes;
}

/** Returns undefined for the empty string. */
export function numberFrom(
  text: string,
  { field, max }: { readonly field: string; readonly max?: bigint },
): bigint | undefined {
  if (text === "") return undefined;
  const number = amountFromText(text);
  if (number === undefined) throw invalid(`${field} is a whole number below 2^256`);
  if (max !== undefined && number > max) throw invalid(`${field} is at most ${max}`);
  return number;
}

export function invalid(description: string): QueryError {
  return new QueryError("InvalidArgument", description);
}
