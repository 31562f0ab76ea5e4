/** `index.ts` for browsers: the same hashes in JavaScript, and no native add-on. */
import { blake2b, blake2s } from "@noble/hashes/blake2.js";
import { sha256, sha512, sha512_256 as sha512Half } from "@noble/hashes/sha2.js";
import type { RareHash } from "./index.ts";

/** As much of Node's as the hash functions use: it takes Latin-1 text. */
export class Buffer extends Uint8Array {
  static alloc(length: number): Buffer {
    return new Buffer(length);
  }

  write(text: string, offset: number): void {
    for (let at = 0; at < text.length; at++) this[offset + at] = text.charCodeAt(at);
  }
}

/** Returns the digest as Latin-1 text. */
export function hash(algorithm: "sha256" | "sha512", message: Uint8Array): string {
  return String.fromCharCode(...(algorithm === "sha256" ? sha256 : sha512)(message));
}

export function rareHash(algorithm: RareHash, message: Uint8Array): Uint8Array {
  return { "sha512-256": sha512Half, blake2b512: blake2b, blake2s256: blake2s }[algorithm](message);
}

export function crc32(): never {
  throw new Error("checksums of stored state are computed in Node alone");
}

export function requireNative(name: string): never {
  throw new Error(`a browser cannot load ${name}`);
}
