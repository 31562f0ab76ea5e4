/**
 * Signatures at the edges of what is valid, built here from the curves' arithmetic. Each carries the
 * verdict that the rules demand; the tests compare it with ours and with a second library's.
 */
import { ed25519 } from "@noble/curves/ed25519.js";
import { secp256k1 } from "@noble/curves/secp256k1.js";
import { bytesToNumberBE, bytesToNumberLE } from "@noble/curves/utils.js";
import { numberToBytesBE, numberToBytesLE } from "@noble/curves/utils.js";
import { bytesFromText, concatBytes } from "@pyralog/chain/base";

export interface Edge {
  readonly name: string;
  readonly isValid: boolean;
  readonly publicKey: Uint8Array;
  /** The digest for secp256k1, the message for ed25519. */
  readonly signed: Uint8Array;
  readonly signature: Uint8Array;
}

const { Point } = secp256k1;
const { n, p } = Point.CURVE();
const top = 2n ** 256n - 1n;
const bigEndian = (value: bigint): Uint8Array => numberToBytesBE(value, 32);
const littleEndian = (value: bigint): Uint8Array => numberToBytesLE(value, 32);

export function secp256k1Edges(): readonly Edge[] {
  const usual = withKeyFor({ x: Point.BASE.multiply(77n).x, s: 12_345n, digest: 99n });
  const [r, s] = [bytesToNumberBE(usual.signature.subarray(0, 32)), 12_345n];
  const wrapped = withKeyFor({ x: firstXFrom(n + 1n), s, digest: 5n });
  const pair = (...numbers: readonly bigint[]): Uint8Array => concatBytes(numbers.map(bigEndian));
  const outOfRange = [0n, n, n + 1n, p, top];
  const x = usual.publicKey.subarray(1);
  const valid = {
    "an ordinary signature": usual,
    "the smallest r and s": withKeyFor({ x: 1n, s: 1n, digest: 7n }),
    "the largest low s": withKeyFor({ x: r, s: n / 2n, digest: 7n }),
    "a nonce point whose x is above the order": wrapped,
    "a digest of zero": withKeyFor({ x: r, s, digest: 0n }),
    "a digest equal to the order": withKeyFor({ x: r, s, digest: n }),
    "the largest digest": withKeyFor({ x: r, s, digest: top }),
    "two equal points in the sum": withKeyFor({ x: r, s: 2n, digest: 77n }),
  };
  const invalid = {
    "the high s of a valid signature": { ...usual, signature: pair(r, n - s) },
    "the smallest high s": withKeyFor({ x: r, s: n / 2n + 1n, digest: 7n }),
    "s plus the order": { ...usual, signature: pair(r, s + n) },
    "r not reduced by the order": { ...wrapped, signature: pair(firstXFrom(n + 1n), s) },
    "r and s of zero": { ...usual, signature: pair(0n, 0n) },
    "r and s swapped": { ...usual, signature: pair(s, r) },
    "a sum at infinity": {
      ...usual,
      publicKey: Point.BASE.toBytes(true),
      signed: bigEndian(n - r),
    },
    ...Object.fromEntries(
      outOfRange.flatMap((value) => [
        [`r = ${value}`, { ...usual, signature: pair(value, s) }],
        [`s = ${value}`, { ...usual, signature: pair(r, value) }],
      ]),
    ),
    "DER instead of r and s": { ...usual, signature: new secp256k1.Signature(r, s).toBytes("der") },
    "a byte after s": { ...usual, signature: Uint8Array.of(...usual.signature, 0) },
    "a zero before r": { ...usual, signature: Uint8Array.of(0, ...usual.signature) },
    "the negated key": { ...usual, publicKey: Uint8Array.of((usual.publicKey[0] ?? 0) ^ 1, ...x) },
    "a key of an unknown form": { ...usual, publicKey: Uint8Array.of(5, ...x) },
    "a key off the curve": { ...usual, publicKey: Uint8Array.of(2, ...bigEndian(5n)) },
    "a key whose x is not reduced": { ...usual, publicKey: Uint8Array.of(2, ...bigEndian(p + 1n)) },
  };
  return edgesFrom(valid, invalid);
}

export function ed25519Edges(): readonly Edge[] {
  const { n: order, p: prime } = ed25519.Point.CURVE();
  const secret = new Uint8Array(32).fill(9);
  const signed = bytesFromText("vote");
  const publicKey = ed25519.getPublicKey(secret);
  const usual = { publicKey, signed, signature: ed25519.sign(signed, secret) };
  const [nonce, s] = [usual.signature.subarray(0, 32), bytesToNumberLE(usual.signature.slice(32))];
  const withS = (value: bigint): Uint8Array => concatBytes([nonce, littleEndian(value)]);
  const ofSmallOrder = (key: bigint, point: bigint): Unnamed => ({
    publicKey: littleEndian(key),
    signed,
    signature: concatBytes([littleEndian(point), littleEndian(0n)]),
  });
  const signBit = 2n ** 255n;
  // ZIP-215 accepts points of small order and their non-canonical encodings, and demands s < order.
  const valid = {
    "an ordinary signature": usual,
    "an empty message": {
      publicKey,
      signed: new Uint8Array(0),
      signature: ed25519.sign(new Uint8Array(0), secret),
    },
    "the identity as key and nonce": ofSmallOrder(1n, 1n),
    "a key of order 2 and a nonce of order 4": ofSmallOrder(prime - 1n, 0n),
    "a key whose y is not reduced": ofSmallOrder(prime + 1n, 1n),
    "a nonce whose y is not reduced": ofSmallOrder(1n, prime),
    "a key with the sign bit of x = 0": ofSmallOrder(signBit + 1n, 1n),
    "a nonce with the sign bit of x = 0": ofSmallOrder(1n, signBit + 1n),
  };
  const wrongS = [0n, order - s, order, s + order, s + 2n * order, s + signBit, top];
  const invalid = {
    ...Object.fromEntries(
      wrongS.map((value) => [`s = ${value}`, { ...usual, signature: withS(value) }]),
    ),
    "the order as s where 0 is valid": {
      ...ofSmallOrder(1n, 1n),
      signature: concatBytes([littleEndian(1n), littleEndian(order)]),
    },
    "a key off the curve": ofSmallOrder(2n, 1n),
    "a nonce off the curve": ofSmallOrder(1n, 2n),
    "the negated nonce": {
      ...usual,
      signature: concatBytes([littleEndian(bytesToNumberLE(nonce) ^ signBit), littleEndian(s)]),
    },
    "the negated key": { ...usual, publicKey: littleEndian(bytesToNumberLE(publicKey) ^ signBit) },
  };
  return edgesFrom(valid, invalid);
}

type Unnamed = Omit<Edge, "name" | "isValid">;

function edgesFrom(...verdicts: readonly Readonly<Record<string, Unnamed>>[]): readonly Edge[] {
  return verdicts.flatMap((edges, index) =>
    Object.entries(edges).map(([name, edge]) => ({ ...edge, name, isValid: index === 0 })),
  );
}

/** Any signature satisfies the ECDSA equation for the key (s·R − digest·G) / r (SEC 1 §4.1.6). */
function withKeyFor(chosen: Readonly<Record<"x" | "s" | "digest", bigint>>): Unnamed {
  const { x, s, digest } = chosen;
  const r = x % n;
  const known = Point.BASE.multiply(77n);
  const nonce = x === known.x ? known : Point.fromBytes(Uint8Array.of(2, ...bigEndian(x)));
  const key = nonce
    .multiplyUnsafe(s)
    .subtract(Point.BASE.multiplyUnsafe(digest % n))
    .multiplyUnsafe(Point.Fn.inv(r));
  const signature = concatBytes([bigEndian(r), bigEndian(s)]);
  return { publicKey: key.toBytes(true), signed: bigEndian(digest), signature };
}

function firstXFrom(x: bigint): bigint {
  const isOnCurve = secp256k1.utils.isValidPublicKey(Uint8Array.of(2, ...bigEndian(x)), true);
  return isOnCurve ? x : firstXFrom(x + 1n);
}
