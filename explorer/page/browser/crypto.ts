/** Replaces `node:crypto` in the build: the hash functions that headers and proofs need. */
import { sha256, sha512 } from "@noble/hashes/sha2.js";

export function hash(
  algorithm: string,
  ...[message, encoding]: [Uint8Array, "binary" | "buffer"]
): string | Uint8Array {
  if (algorithm !== "sha256" && algorithm !== "sha512") {
    throw new TypeError(`the page has no ${algorithm}`);
  }
  const digest = (algorithm === "sha256" ? sha256 : sha512)(message);
  return encoding === "binary" ? String.fromCharCode(...digest) : digest;
}
