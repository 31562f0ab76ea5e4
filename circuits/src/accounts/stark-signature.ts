/**
 * ECDSA over secp256k1 with a low s, which the chain checks natively for a STARK rollup. It travels
 * in the fields of an EdDSA signature: r as `r.x`, with `r.y` zero.
 */
import { secp256k1 } from "@noble/curves/secp256k1.js";
import { hmac } from "@noble/hashes/hmac.js";
import { sha512 } from "@noble/hashes/sha2.js";
import { bigEndian, bytesFromText, concatBytes, fromBigEndian } from "@pyralog/chain/base";
import { sha256 } from "@pyralog/chain/crypto";
import { isBelow } from "./limits.ts";
import type { CurvePoint, Signature } from "./signature.ts";

export interface StarkKeys {
  readonly secretKey: Uint8Array;
  readonly publicKey: CurvePoint;
  /** What a deposit registers. */
  readonly keyHash: bigint;
}

interface Signed {
  readonly publicKey: CurvePoint;
  readonly signature: Signature;
}

export const publicKeyBytes = 33;
/** The compressed key, r and s. */
export const signatureBytes = publicKeyBytes + 64;

const { Point } = secp256k1;
const options = { prehash: false, lowS: true } as const;

export function starkKeysFromSecret(accountKey: Uint8Array): StarkKeys {
  const seed = hmac(sha512, accountKey, bytesFromText("pyralog stark rollup signing key"));
  const scalar = (fromBigEndian(seed) % (Point.Fn.ORDER - 1n)) + 1n;
  const publicKey = Point.BASE.multiply(scalar).toAffine();
  const keyHash = starkKeyHashOf(compress(publicKey));
  return { secretKey: bigEndian(scalar, 32), publicKey, keyHash };
}

/** 248 bits, so that it fits the key hash of a deposit. */
export function starkKeyHashOf(compressed: Uint8Array): bigint {
  return fromBigEndian(sha256(compressed).subarray(1));
}

export function compress({ x, y }: CurvePoint): Uint8Array {
  return concatBytes([Uint8Array.of(2 + Number(y % 2n)), bigEndian(x, 32)]);
}

export function signDigest(digest: Uint8Array, { secretKey }: StarkKeys): Signature {
  const bytes = secp256k1.sign(digest, secretKey, options);
  const r = { x: fromBigEndian(bytes.subarray(0, 32)), y: 0n };
  return { r, s: fromBigEndian(bytes.subarray(32)) };
}

export function isDigestSignedBy(digest: Uint8Array, signed: Signed): boolean {
  const [{ x, y }, { r, s }] = [signed.publicKey, signed.signature];
  const [prime, order] = [Point.Fp.ORDER, Point.Fn.ORDER];
  if (!isBelow(x, prime) || !isBelow(y, prime) || (x * x * x + 7n - y * y) % prime !== 0n) {
    return false;
  }
  if (r.y !== 0n || ![r.x, s].every((scalar) => scalar > 0n && scalar < order)) return false;
  const bytes = encodeSignature(signed);
  const key = bytes.subarray(0, publicKeyBytes);
  return secp256k1.verify(bytes.subarray(publicKeyBytes), digest, key, options);
}

export function encodeSignature({ publicKey, signature: { r, s } }: Signed): Uint8Array {
  return concatBytes([compress(publicKey), bigEndian(r.x, 32), bigEndian(s, 32)]);
}
