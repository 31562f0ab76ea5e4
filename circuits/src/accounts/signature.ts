/**
 * EdDSA over Baby Jubjub with Poseidon, as circomlib's `EdDSAPoseidonVerifier` checks it:
 * S·B = R + 8·H(R, A, message)·A. Verification here is stricter than the circuit about points, so
 * every signature that it accepts can be proved.
 */
import type { EdwardsPoint } from "@noble/curves/abstract/edwards.js";
import { babyjubjub } from "@noble/curves/misc.js";
import { hmac } from "@noble/hashes/hmac.js";
import { sha512 } from "@noble/hashes/sha2.js";
import { poseidon2 } from "poseidon-lite/poseidon2";
import { poseidon5 } from "poseidon-lite/poseidon5";
import { bytesFromText, fromBigEndian } from "@pyralog/chain/base";
import { bytesFromField, isFieldElement } from "#notes";
import { isBelow } from "./limits.ts";

export interface CurvePoint {
  readonly x: bigint;
  readonly y: bigint;
}

export interface Signature {
  readonly r: CurvePoint;
  readonly s: bigint;
}

export interface RollupKeys {
  readonly secretScalar: bigint;
  /** Derives each signature's nonce from its message. */
  readonly nonceKey: Uint8Array;
  readonly publicKey: CurvePoint;
  /** What a deposit registers. */
  readonly keyHash: bigint;
}

const { Point } = babyjubjub;
const order = Point.Fn.ORDER;
const cofactor = 8n;

/** Derived from a chain account's secret key, so that its mnemonic restores them. */
export function keysFromSecret(secretKey: Uint8Array): RollupKeys {
  const derive = (purpose: string): Uint8Array =>
    hmac(sha512, secretKey, bytesFromText(`pyralog rollup ${purpose} key`));
  const secretScalar = scalarOf(derive("signing"));
  const publicKey = Point.BASE.multiply(secretScalar).toAffine();
  return { secretScalar, nonceKey: derive("nonce"), publicKey, keyHash: keyHashOf(publicKey) };
}

export function keyHashOf({ x, y }: CurvePoint): bigint {
  return poseidon2([x, y]);
}

export function sign(message: bigint, keys: RollupKeys): Signature {
  const nonce = scalarOf(hmac(sha512, keys.nonceKey, bytesFromField(message)));
  const r = Point.BASE.multiply(nonce).toAffine();
  const challenge = challengeOf(message, { publicKey: keys.publicKey, r });
  return { r, s: (nonce + challenge * keys.secretScalar) % order };
}

export function isSignedBy(
  message: bigint,
  { publicKey, signature }: { readonly publicKey: CurvePoint; readonly signature: Signature },
): boolean {
  const [key, r] = [pointOf(publicKey), pointOf(signature.r)];
  if (key === undefined || r === undefined || !isBelow(signature.s, order)) return false;
  if (!key.isTorsionFree()) return false;
  const challenge = challengeOf(message, { publicKey, r: signature.r });
  return Point.BASE.multiplyUnsafe(signature.s).equals(r.add(key.multiplyUnsafe(challenge)));
}

function challengeOf(
  message: bigint,
  { publicKey, r }: { readonly publicKey: CurvePoint; readonly r: CurvePoint },
): bigint {
  return (cofactor * poseidon5([r.x, r.y, publicKey.x, publicKey.y, message])) % order;
}

/** Reducing 512 bits leaves no measurable bias. Never zero. */
function scalarOf(bytes: Uint8Array): bigint {
  return (fromBigEndian(bytes) % (order - 1n)) + 1n;
}

/** Returns undefined for a point that is off the curve or of small order. */
function pointOf({ x, y }: CurvePoint): EdwardsPoint | undefined {
  if (!isFieldElement(x) || !isFieldElement(y)) return undefined;
  const { a, d, p } = Point.CURVE();
  if ((a * x * x + y * y - 1n - d * x * x * y * y) % p !== 0n) return undefined;
  if (x === 0n || y === 0n) return undefined;
  const point = Point.fromAffine({ x, y });
  return point.isSmallOrder() ? undefined : point;
}
