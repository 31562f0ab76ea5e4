import { concatBytes, hexFromBytes } from "@pyralog/chain/base";
import { sha256 } from "@pyralog/chain/crypto";
import { encodeSigned, type Intent } from "#accounts";
import { bytesFromField } from "#notes";

const origin = { x: 0n, y: 0n };

/**
 * Identifies a signed operation. It leaves out key and signature, so it can be computed from batch
 * data, and it uses SHA-256, so that doing this for a whole history is cheap.
 */
export function operationHashOf(intent: Intent, domain: bigint): string {
  const unsigned = encodeSigned({ ...intent, publicKey: origin, signature: { r: origin, s: 0n } });
  return hexFromBytes(sha256(concatBytes([bytesFromField(domain), unsigned]))).toUpperCase();
}
