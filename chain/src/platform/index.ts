/**
 * All that the chain's code takes from Node. A bundler for browsers puts `index.browser.ts` in this
 * file's place, by the `browser` field of package.json.
 */
import { hash } from "node:crypto";
import { createRequire } from "node:module";

export { Buffer } from "node:buffer";
export { hash } from "node:crypto";
export { crc32 } from "node:zlib";

export type RareHash = "sha512-256" | "blake2b512" | "blake2s256";

/** Apart from `hash`, so that a page which checks no ICS-23 proof loads none of these. */
export function rareHash(algorithm: RareHash, message: Uint8Array): Uint8Array {
  return new Uint8Array(hash(algorithm, message, "buffer"));
}

/** Loads a native add-on. */
export const requireNative = createRequire(import.meta.url);
