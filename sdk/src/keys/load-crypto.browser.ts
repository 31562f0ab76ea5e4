/** `load-crypto.ts` for browsers: noble is smaller than libsodium, and needs no WebAssembly. */
import { hsalsa, xsalsa20poly1305 } from "@noble/ciphers/salsa.js";
import { ed25519, x25519 } from "@noble/curves/ed25519.js";
import { secp256k1 } from "@noble/curves/secp256k1.js";
import { blake2b } from "@noble/hashes/blake2.js";
import { bytesFromText, concatBytes } from "@pyralog/chain/base";
import {
  createCrypto,
  sha512,
  type BoxLibrary,
  type Crypto,
  type Secp256k1Library,
} from "@pyralog/chain/crypto";
import { unlessInvalid } from "./unless-invalid.ts";

const overDigest = { prehash: false } as const;

const curve: Secp256k1Library = {
  accepts: ({ publicKey, digest, signature }) =>
    secp256k1.verify(signature, digest, publicKey, overDigest),
  sign: ({ secretKey, digest, entropy }) =>
    secp256k1.sign(digest, secretKey, { ...overDigest, extraEntropy: entropy ?? false }),
  recover: ({ digest, signature, recovery }) =>
    unlessInvalid(() =>
      secp256k1.Signature.fromBytes(signature)
        .addRecoveryBit(recovery)
        .recoverPublicKey(digest)
        .toBytes(false),
    ),
  isSecretKey: (secretKey) => secp256k1.utils.isValidSecretKey(secretKey),
  publicKey: (secretKey) => secp256k1.getPublicKey(secretKey),
  decompress: (publicKey) =>
    unlessInvalid(() => secp256k1.Point.fromBytes(publicKey).toBytes(false)),
};

/** libsodium's `crypto_box`. */
const box: BoxLibrary = {
  publicKey: (secretKey) => x25519.getPublicKey(secretKey),
  keyPair(seed) {
    const secretKey = sha512(seed).slice(0, 32);
    return { secretKey, publicKey: x25519.getPublicKey(secretKey) };
  },
  nonce: (message) => blake2b(message, { dkLen: 24 }),
  encrypt: ({ message, nonce, publicKey, secretKey }) =>
    unlessInvalid(() => xsalsa20poly1305(boxKey(secretKey, publicKey), nonce).encrypt(message)),
  decrypt({ sealed, publicKey, secretKey }) {
    const once = sealed.subarray(0, 32);
    const nonce = box.nonce(concatBytes([once, publicKey]));
    return unlessInvalid(() =>
      xsalsa20poly1305(boxKey(secretKey, once), nonce).decrypt(sealed.subarray(32)),
    );
  },
};

export function loadCrypto(): Promise<Crypto> {
  return Promise.resolve(
    createCrypto({
      name: "javascript",
      secp256k1: curve,
      box,
      ed25519: {
        acceptsStrictly: ({ publicKey, message, signature }) =>
          ed25519.verify(signature, message, publicKey, { zip215: true }),
        sign: ({ seed, message }) => ed25519.sign(message, seed),
        publicKey: (seed) => ed25519.getPublicKey(seed),
      },
    }),
  );
}

/** HSalsa20 of the shared secret, with a zero nonce. */
function boxKey(secretKey: Uint8Array, publicKey: Uint8Array): Uint8Array {
  const key = new Uint32Array(8);
  const shared = wordsOf(x25519.getSharedSecret(secretKey, publicKey));
  hsalsa(wordsOf(bytesFromText("expand 32-byte k")), shared, new Uint32Array(4), key);
  return new Uint8Array(key.buffer);
}

function wordsOf(bytes: Uint8Array): Uint32Array {
  return new Uint32Array(Uint8Array.from(bytes).buffer);
}
