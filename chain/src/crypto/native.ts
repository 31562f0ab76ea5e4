import { requireNative } from "#platform";
import { createCrypto, type Crypto, type Ed25519Library, type Secp256k1Library } from "./crypto.ts";
import { CryptoError } from "./crypto-error.ts";
import { KnownPoints } from "./known-points.ts";
import type { BoxLibrary } from "./sealer.ts";
import { unless } from "./unless.ts";

/** The sodium-native functions in use. They write into buffers that the caller provides. */
interface NativeSodium {
  crypto_sign_verify_detached: (...parts: readonly Uint8Array[]) => boolean;
  crypto_sign_detached: (...parts: readonly Uint8Array[]) => void;
  crypto_sign_seed_keypair: (...parts: readonly Uint8Array[]) => void;
  crypto_box_seed_keypair: (...parts: readonly Uint8Array[]) => void;
  crypto_scalarmult_base: (...parts: readonly Uint8Array[]) => void;
  crypto_generichash: (...parts: readonly Uint8Array[]) => void;
  crypto_box_easy: (...parts: readonly Uint8Array[]) => void;
  crypto_box_seal_open: (...parts: readonly Uint8Array[]) => boolean;
}

interface NativeAead {
  crypto_aead_chacha20poly1305_ietf_encrypt: AeadCall;
  crypto_aead_chacha20poly1305_ietf_decrypt: AeadCall;
}

type AeadCall = (...parts: readonly (Uint8Array | null)[]) => number;

interface NativeSecp256k1 {
  ecdsaVerify: (...parts: readonly Uint8Array[]) => boolean;
  ecdsaSign: (
    ...parts: [
      digest: Uint8Array,
      secretKey: Uint8Array,
      options: { readonly data: Uint8Array | undefined },
    ]
  ) => { readonly signature: Uint8Array };
  ecdsaRecover: (
    ...parts: [signature: Uint8Array, recovery: number, digest: Uint8Array, compressed: boolean]
  ) => Uint8Array;
  privateKeyVerify: (secretKey: Uint8Array) => boolean;
  publicKeyCreate: (secretKey: Uint8Array, compressed: boolean) => Uint8Array;
  publicKeyConvert: (publicKey: Uint8Array, compressed: boolean) => Uint8Array;
}

type Loader = (name: string) => unknown;

const require: Loader = requireNative;

/**
 * Loads native libsodium and libsecp256k1. It imports `secp256k1/bindings` directly, because the
 * package's entry point silently falls back to elliptic, which is thirty times slower. A faster
 * keccak256 loads asynchronously, so the caller supplies it.
 * @throws CryptoError `NATIVE_MISSING` with the loader's error as its cause.
 */
export function createNativeCrypto(
  options: {
    readonly loader?: Loader;
    readonly keccak256?: Crypto["keccak256"];
    /** The size of the cache of decompressed secp256k1 keys. */
    readonly signersRemembered?: number;
  } = {},
): Crypto {
  const { loader = require, keccak256, signersRemembered = 0 } = options;
  const sodium = attempt(loader, "sodium-native");
  if (!isSodium(sodium)) throw missing("sodium-native");
  const secp256k1 = attempt(loader, "secp256k1/bindings");
  if (!isSecp256k1(secp256k1)) throw missing("secp256k1/bindings");
  return createCrypto({
    name: "native",
    ed25519: ed25519From(sodium),
    secp256k1: secp256k1From(secp256k1, signersRemembered),
    box: boxFrom(sodium),
    keccak256,
  });
}

/** The input to encryption or decryption. A nonce must never be reused with the same key. */
interface Sealing {
  readonly bytes: Uint8Array;
  readonly key: Uint8Array;
  readonly nonce: Uint8Array;
  /** RFC 8439's additional data: authenticated, but not part of the ciphertext. */
  readonly additional: Uint8Array;
}

/** ChaCha20-Poly1305 (RFC 8439), with the tag appended. */
export interface Cipher {
  /** Encrypts into a new array or into `sealed`, which is 16 bytes longer than the message. */
  seal(message: Sealing, sealed?: Uint8Array): Uint8Array;
  /**
   * Decrypts into a new array or into `opened`, which may alias the input. Throws on a wrong tag.
   */
  open(sealed: Sealing, opened?: Uint8Array): Uint8Array;
}

const tagBytes = 16;

/**
 * Uses libsodium, which needs one call per message where OpenSSL needs two new objects.
 * @throws CryptoError `NATIVE_MISSING`
 */
export function createNativeCipher(options: { readonly loader?: Loader } = {}): Cipher {
  const aead = attempt(options.loader ?? require, "sodium-native");
  if (!isAead(aead)) throw missing("sodium-native");
  return {
    seal({ bytes, key, nonce, additional }, sealed = new Uint8Array(bytes.length + tagBytes)) {
      aead.crypto_aead_chacha20poly1305_ietf_encrypt(sealed, bytes, additional, null, nonce, key);
      return sealed;
    },
    open({ bytes, key, nonce, additional }, opened = new Uint8Array(bytes.length - tagBytes)) {
      aead.crypto_aead_chacha20poly1305_ietf_decrypt(opened, null, bytes, additional, nonce, key);
      return opened;
    },
  };
}

function attempt(loader: Loader, name: string): unknown {
  try {
    return loader(name);
  } catch (cause) {
    throw missing(name, cause);
  }
}

function missing(library: string, cause?: unknown): CryptoError {
  return new CryptoError({ code: "NATIVE_MISSING", facts: { library }, cause });
}

function hasFunctions(loaded: unknown, names: readonly string[]): boolean {
  return (
    typeof loaded === "object" &&
    loaded !== null &&
    names.every((name) => typeof Reflect.get(loaded, name) === "function")
  );
}

function isSodium(loaded: unknown): loaded is NativeSodium {
  return hasFunctions(loaded, [
    "crypto_sign_verify_detached",
    "crypto_sign_detached",
    "crypto_sign_seed_keypair",
    "crypto_box_seed_keypair",
    "crypto_scalarmult_base",
    "crypto_generichash",
    "crypto_box_easy",
    "crypto_box_seal_open",
  ]);
}

function isAead(loaded: unknown): loaded is NativeAead {
  return hasFunctions(loaded, [
    "crypto_aead_chacha20poly1305_ietf_encrypt",
    "crypto_aead_chacha20poly1305_ietf_decrypt",
  ]);
}

function isSecp256k1(loaded: unknown): loaded is NativeSecp256k1 {
  return hasFunctions(loaded, [
    "ecdsaVerify",
    "ecdsaSign",
    "ecdsaRecover",
    "privateKeyVerify",
    "publicKeyCreate",
    "publicKeyConvert",
  ]);
}

function ed25519From(sodium: NativeSodium): Ed25519Library {
  const pairOf = (seed: Uint8Array): readonly [Uint8Array, Uint8Array] => {
    const publicKey = new Uint8Array(32);
    const secretKey = new Uint8Array(64);
    sodium.crypto_sign_seed_keypair(publicKey, secretKey, seed);
    return [publicKey, secretKey];
  };
  return {
    acceptsStrictly: ({ publicKey, message, signature }) =>
      sodium.crypto_sign_verify_detached(signature, message, publicKey),
    publicKey: (seed) => pairOf(seed)[0],
    sign({ seed, message }) {
      const signature = new Uint8Array(64);
      sodium.crypto_sign_detached(signature, message, pairOf(seed)[1]);
      return signature;
    },
  };
}

const unparsable: ReadonlySet<string> = new Set([
  "Signature could not be parsed",
  "Public Key could not be parsed",
  "Public key could not be recover",
]);

function secp256k1From(library: NativeSecp256k1, signersRemembered: number): Secp256k1Library {
  const points =
    signersRemembered > 0
      ? new KnownPoints((key) => library.publicKeyConvert(key, false), signersRemembered)
      : undefined;
  // Reuse an off-heap buffer; otherwise V8 allocates one per digest for the native call.
  const digestCopy = new Uint8Array(new ArrayBuffer(32));
  return {
    accepts({ publicKey, digest, signature }) {
      digestCopy.set(digest);
      try {
        return library.ecdsaVerify(signature, digestCopy, points?.pointOf(publicKey) ?? publicKey);
      } catch (error) {
        if (error instanceof Error && unparsable.has(error.message)) return false;
        throw error;
      }
    },
    sign: ({ secretKey, digest, entropy }) =>
      library.ecdsaSign(digest, secretKey, { data: entropy }).signature,
    recover({ digest, signature, recovery }) {
      try {
        return library.ecdsaRecover(signature, recovery, digest, false);
      } catch (error) {
        if (error instanceof Error && unparsable.has(error.message)) return undefined;
        throw error;
      }
    },
    isSecretKey: (secretKey) => library.privateKeyVerify(secretKey),
    publicKey: (secretKey) => library.publicKeyCreate(secretKey, true),
    decompress(publicKey) {
      try {
        return library.publicKeyConvert(publicKey, false);
      } catch (error) {
        if (error instanceof Error && unparsable.has(error.message)) return undefined;
        throw error;
      }
    },
  };
}

const boxTagBytes = 16;
const boxHeadBytes = 32 + boxTagBytes;

function boxFrom(sodium: NativeSodium): BoxLibrary {
  return {
    publicKey(secretKey) {
      const publicKey = new Uint8Array(32);
      sodium.crypto_scalarmult_base(publicKey, secretKey);
      return publicKey;
    },
    keyPair(seed) {
      const [publicKey, secretKey] = [new Uint8Array(32), new Uint8Array(32)];
      sodium.crypto_box_seed_keypair(publicKey, secretKey, seed);
      return { publicKey, secretKey };
    },
    nonce(message) {
      const nonce = new Uint8Array(24);
      sodium.crypto_generichash(nonce, message);
      return nonce;
    },
    encrypt({ message, nonce, publicKey, secretKey }) {
      const sealed = new Uint8Array(message.length + boxTagBytes);
      return unless("status: -1", () => {
        sodium.crypto_box_easy(sealed, message, nonce, publicKey, secretKey);
        return sealed;
      });
    },
    decrypt({ sealed, publicKey, secretKey }) {
      const message = new Uint8Array(sealed.length - boxHeadBytes);
      const isOpen = sodium.crypto_box_seal_open(message, sealed, publicKey, secretKey);
      return isOpen ? message : undefined;
    },
  };
}
