/** Encryption of private notes: native libsodium, or the same C code as WebAssembly. */
import type { NativeNoteSodium, NoteCipher, PortableNoteSodium } from "@pyralog/circuits/notes";

type Load = (name: string) => Promise<unknown>;

/** Imports by name, since the platform may lack a build. CommonJS exports are under `default`. */
async function loadModule(name: string): Promise<unknown> {
  const module: unknown = await import(name);
  return isRecord(module) && isRecord(module["default"]) ? module["default"] : module;
}

export async function loadNoteCipher(load: Load = loadModule): Promise<NoteCipher> {
  // Imported lazily: every command loads this file, but only private payments need notes.
  const { createNativeNoteCipher, createPortableNoteCipher } =
    await import("@pyralog/circuits/notes");
  const native = await loadNative(load);
  if (native !== undefined) return createNativeNoteCipher(native);
  const sodium = await load("libsodium-wrappers");
  if (isRecord(sodium)) await sodium["ready"];
  if (isPortable(sodium)) return createPortableNoteCipher(sodium);
  throw new TypeError("libsodium-wrappers lacks what private notes need; install this wallet anew");
}

/** Returns undefined if this platform has no build. */
async function loadNative(load: Load): Promise<NativeNoteSodium | undefined> {
  try {
    const sodium = await load("sodium-native");
    return isNative(sodium) ? sodium : undefined;
  } catch (error) {
    if (error instanceof Error) return undefined;
    throw error;
  }
}

const functionNames = [
  "crypto_scalarmult",
  "crypto_scalarmult_base",
  "crypto_aead_chacha20poly1305_ietf_encrypt",
  "crypto_aead_chacha20poly1305_ietf_decrypt",
] as const;

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}

function isNative(value: unknown): value is NativeNoteSodium {
  return isRecord(value) && functionNames.every((name) => typeof value[name] === "function");
}

function isPortable(value: unknown): value is PortableNoteSodium {
  return isRecord(value) && functionNames.every((name) => typeof value[name] === "function");
}
