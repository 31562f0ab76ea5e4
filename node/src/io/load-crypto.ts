/** Picks the signature libraries at start: native, or the same C code as WebAssembly. */
import { createKeccak } from "hash-wasm";
import {
  createNativeCrypto,
  createPortableCrypto,
  CryptoError,
  type Crypto,
  type PortableSecp256k1,
  type PortableSodium,
} from "@pyralog/chain/crypto";
import { executionLimits } from "@pyralog/chain/execution";
import type { NoteCipher, PortableNoteSodium } from "@pyralog/circuits/notes";

type Loader = (name: string) => Promise<unknown>;

/** Imported dynamically, since either package may lack a build for this platform. */
const loadModule: Loader = (name) => import(name);

export interface LoadedCrypto {
  readonly crypto: Crypto;
  /** The missing native library, if the portable implementation was chosen. */
  readonly missing?: string;
}

/** @throws CryptoError `NATIVE_MISSING` where neither form loads. */
export async function loadCrypto(
  options: {
    readonly native?: typeof createNativeCrypto;
    readonly load?: Loader;
  } = {},
): Promise<LoadedCrypto> {
  const keccak256 = await loadKeccak();
  const { signersRemembered } = executionLimits;
  try {
    const native = options.native ?? createNativeCrypto;
    return { crypto: native({ keccak256, signersRemembered }) };
  } catch (error) {
    if (!(error instanceof CryptoError) || error.code !== "NATIVE_MISSING") throw error;
    const crypto = await loadPortable({ load: options.load ?? loadModule, keccak256 });
    return { crypto, missing: String(error.facts["library"]) };
  }
}

type Keccak = Crypto["keccak256"];

/** Ten times faster than the JavaScript version, which costs a quarter of a signature check. */
async function loadKeccak(): Promise<Keccak> {
  const hasher = await createKeccak(256);
  return (message) => hasher.init().update(message).digest("binary");
}

async function loadPortable(from: {
  readonly load: Loader;
  readonly keccak256: Keccak;
}): Promise<Crypto> {
  const { load, keccak256 } = from;
  const sodium = await loadSodium(load);
  if (!isSodium(sodium)) throw missing("libsodium-wrappers");
  const secp256k1 = unwrapped(await loaded(load, "tiny-secp256k1"));
  if (!isSecp256k1(secp256k1)) throw missing("tiny-secp256k1");
  return createPortableCrypto({ sodium, secp256k1, keccak256 });
}

/** A cluster decrypts at most two notes for a transaction, so the portable cipher is enough. */
export async function loadNoteCipher(): Promise<NoteCipher> {
  const sodium = await loadSodium(loadModule);
  if (!isNoteSodium(sodium)) throw missing("libsodium-wrappers");
  return (await import("@pyralog/circuits/notes")).createPortableNoteCipher(sodium);
}

async function loadSodium(load: Loader): Promise<unknown> {
  const sodium = unwrapped(await loaded(load, "libsodium-wrappers"));
  if (hasMember(sodium, "ready")) await sodium.ready;
  return sodium;
}

async function loaded(load: Loader, name: string): Promise<unknown> {
  try {
    return await load(name);
  } catch (cause) {
    throw missing(name, cause);
  }
}

function missing(library: string, cause?: unknown): CryptoError {
  return new CryptoError({ code: "NATIVE_MISSING", facts: { library }, cause });
}

/** A CommonJS module imported from an ES module appears under `default`. */
function unwrapped(module: unknown): unknown {
  return hasMember(module, "default") ? module.default : module;
}

function hasMember<Name extends string>(
  value: unknown,
  name: Name,
): value is Readonly<Record<Name, unknown>> {
  return typeof value === "object" && value !== null && name in value;
}

function hasFunctions(value: unknown, names: readonly string[]): boolean {
  return names.every((name) => hasMember(value, name) && typeof value[name] === "function");
}

function isSodium(value: unknown): value is PortableSodium {
  return hasFunctions(value, [
    "crypto_sign_verify_detached",
    "crypto_sign_detached",
    "crypto_sign_seed_keypair",
  ]);
}

function isNoteSodium(value: unknown): value is PortableNoteSodium {
  return hasFunctions(value, ["crypto_scalarmult", "crypto_aead_chacha20poly1305_ietf_decrypt"]);
}

function isSecp256k1(value: unknown): value is PortableSecp256k1 {
  return hasFunctions(value, [
    "verify",
    "sign",
    "isPrivate",
    "isPoint",
    "pointFromScalar",
    "pointCompress",
  ]);
}
