import { assert } from "#base";
import { CryptoError } from "./crypto-error.ts";
import { keccak256, sha256 } from "./hash.ts";
import { createSealer, type BoxLibrary, type Sealer } from "./sealer.ts";
import { acceptsZip215, type SignedMessage } from "./zip215.ts";

export interface SignedDigest {
  readonly publicKey: Uint8Array;
  readonly digest: Uint8Array;
  readonly signature: Uint8Array;
}

interface RecoverableDigest extends Omit<SignedDigest, "publicKey"> {
  /** The recovery id: which of the two points with that r was used. */
  readonly recovery: 0 | 1;
}

/** Signature operations, with identical results in every backend. */
export interface Crypto extends Sealer {
  readonly name: "native" | "portable" | "javascript";
  /** Verifies by the rules of ZIP-215. Returns false for wrong lengths too. */
  verifyEd25519(signed: SignedMessage): boolean;
  /** The secret key is the 32-byte seed. */
  signEd25519(work: { readonly secretKey: Uint8Array; readonly message: Uint8Array }): Uint8Array;
  ed25519PublicKey(secretKey: Uint8Array): Uint8Array;
  /** Over sha256 of the message; r ‖ s in 64 bytes, low s only; a compressed key of 33 bytes. */
  verifySecp256k1(signed: SignedMessage): boolean;
  /** As `verifySecp256k1`, over a digest of 32 bytes that the caller made. */
  verifySecp256k1Digest(signed: SignedDigest): boolean;
  /**
   * RFC 6979 with low s. Deterministic, with 32 optional bytes of extra `entropy` (section 3.6).
   */
  signSecp256k1Digest(work: SigningWork): Uint8Array;
  /** Recovers the 65-byte public key, accepting high s too. Returns undefined if invalid. */
  recoverSecp256k1(signed: RecoverableDigest): Uint8Array | undefined;
  /** Compressed, 33 bytes. */
  secp256k1PublicKey(secretKey: Uint8Array): Uint8Array;
  /** From 33 bytes to 65. @throws CryptoError `PUBLIC_KEY_INVALID` */
  decompressSecp256k1(publicKey: Uint8Array): Uint8Array;
  /** Uses the implementation supplied at start-up, or the JavaScript one. */
  keccak256(message: Uint8Array): Uint8Array;
}

interface SigningWork {
  readonly secretKey: Uint8Array;
  readonly digest: Uint8Array;
  readonly entropy?: Uint8Array | undefined;
}

/** The adapter for an ed25519 library. Callers check lengths first. */
export interface Ed25519Library {
  /** May refuse what ZIP-215 accepts; must never accept what ZIP-215 refuses. */
  acceptsStrictly(signed: SignedMessage): boolean;
  sign(work: { readonly seed: Uint8Array; readonly message: Uint8Array }): Uint8Array;
  publicKey(seed: Uint8Array): Uint8Array;
}

export interface Secp256k1Library {
  /** Refuses a high s, an unparsable key and an unparsable signature alike. */
  accepts(signed: SignedDigest): boolean;
  sign(work: SigningWork): Uint8Array;
  recover(signed: RecoverableDigest): Uint8Array | undefined;
  isSecretKey(secretKey: Uint8Array): boolean;
  publicKey(secretKey: Uint8Array): Uint8Array;
  /** Returns undefined if the bytes are not a point on the curve. */
  decompress(publicKey: Uint8Array): Uint8Array | undefined;
}

export function createCrypto(libraries: {
  readonly name: Crypto["name"];
  readonly ed25519: Ed25519Library;
  readonly secp256k1: Secp256k1Library;
  readonly box: BoxLibrary;
  readonly keccak256?: Crypto["keccak256"] | undefined;
}): Crypto {
  const { name, ed25519, secp256k1, box } = libraries;
  const verifySecp256k1Digest = (signed: SignedDigest): boolean =>
    signed.publicKey.length === 33 &&
    signed.signature.length === 64 &&
    signed.digest.length === 32 &&
    secp256k1.accepts(signed);
  const knownSecret = (secretKey: Uint8Array): Uint8Array => {
    if (secretKey.length === 32 && secp256k1.isSecretKey(secretKey)) return secretKey;
    throw new CryptoError({ code: "SECRET_KEY_INVALID", facts: { length: secretKey.length } });
  };
  return Object.freeze({
    ...createSealer(box),
    name,
    keccak256: libraries.keccak256 ?? keccak256,
    verifyEd25519: (signed: SignedMessage) =>
      signed.publicKey.length === 32 &&
      signed.signature.length === 64 &&
      (ed25519.acceptsStrictly(signed) || acceptsZip215(signed)),
    signEd25519: ({ secretKey, message }) => ed25519.sign({ seed: seedOf(secretKey), message }),
    ed25519PublicKey: (secretKey) => ed25519.publicKey(seedOf(secretKey)),
    verifySecp256k1: ({ publicKey, message, signature }) =>
      verifySecp256k1Digest({ publicKey, digest: sha256(message), signature }),
    verifySecp256k1Digest,
    signSecp256k1Digest: ({ secretKey, digest, entropy }) => {
      assert(digest.length === 32, "a digest to sign has 32 bytes");
      return secp256k1.sign({ secretKey: knownSecret(secretKey), digest, entropy });
    },
    recoverSecp256k1: (signed) =>
      signed.signature.length === 64 && signed.digest.length === 32
        ? secp256k1.recover(signed)
        : undefined,
    secp256k1PublicKey: (secretKey) => secp256k1.publicKey(knownSecret(secretKey)),
    decompressSecp256k1: (publicKey) => {
      const whole = publicKey.length === 33 ? secp256k1.decompress(publicKey) : undefined;
      if (whole !== undefined) return whole;
      throw new CryptoError({ code: "PUBLIC_KEY_INVALID", facts: { length: publicKey.length } });
    },
  } satisfies Crypto);
}

function seedOf(secretKey: Uint8Array): Uint8Array {
  if (secretKey.length === 32) return secretKey;
  throw new CryptoError({ code: "SECRET_KEY_INVALID", facts: { length: secretKey.length } });
}
