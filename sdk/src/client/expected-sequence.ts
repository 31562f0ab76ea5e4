import { ClientError } from "./client-error.ts";

/** Returns the sequence that the node expects, if the error is a sequence mismatch. */
export function expectedSequence(error: unknown): bigint | undefined {
  if (!(error instanceof ClientError)) return undefined;
  const said = /(?:account sequence mismatch, expected|nonce too low: next nonce) (\d+)/;
  const [, expected] = said.exec(error.message) ?? [];
  return expected === undefined ? undefined : BigInt(expected);
}
