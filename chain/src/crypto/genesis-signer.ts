import { secp256k1 } from "@noble/curves/secp256k1.js";
import { ethAddress } from "./address.ts";
import type { SignedDigest } from "./crypto.ts";

/**
 * The Ethereum-style address of the key, or undefined if the signature is not the key's (low s
 * only). Genesis files are validated synchronously, before a native library is loaded, so this is
 * the one verifier of their signatures. Transactions never use it.
 */
export function genesisSigner(signed: SignedDigest): Uint8Array | undefined {
  const { publicKey, digest, signature } = signed;
  if (signature.length !== 64 || !secp256k1.utils.isValidPublicKey(publicKey, true)) return;
  if (!secp256k1.verify(signature, digest, publicKey, { prehash: false, lowS: true })) return;
  return ethAddress(secp256k1.Point.fromBytes(publicKey).toBytes(false));
}
