/**
 * Hashing to a Latin-1 string and copying it into a reused buffer is three times faster than
 * allocating a Buffer per hash.
 */
import { ripemd160 as nobleRipemd160 } from "@noble/hashes/legacy.js";
import { keccak_256 } from "@noble/hashes/sha3.js";
import { assert } from "#base";
import { Buffer, hash } from "#platform";

const scratch = Buffer.alloc(64);
const digest = new Uint8Array(scratch.buffer, scratch.byteOffset, 32);

export function sha256(message: Uint8Array): Uint8Array {
  scratch.write(sha256Text(message), 0, 32, "latin1");
  return digest.slice();
}

/** sha256 as a Latin-1 string, for use as a Map key without allocating an array. */
export function sha256Text(message: Uint8Array): string {
  return hash("sha256", message, "binary");
}

export function sha512(message: Uint8Array): Uint8Array {
  scratch.write(hash("sha512", message, "binary"), 0, 64, "latin1");
  return new Uint8Array(scratch);
}

export function ripemd160(message: Uint8Array): Uint8Array {
  return nobleRipemd160(message);
}

export function keccak256(message: Uint8Array): Uint8Array {
  return keccak_256(message);
}

/** An array of 32-byte sha256 slots, for bulk hashing without allocation. */
export class DigestArea {
  /** The slots, one after the other. */
  readonly bytes: Uint8Array;
  /** The same memory, eight words a slot, for copies. */
  readonly words: Uint32Array;
  readonly #target: Buffer;

  constructor(slots: number) {
    this.#target = Buffer.alloc(slots * 32);
    const { buffer, byteOffset } = this.#target;
    this.bytes = new Uint8Array(buffer, byteOffset, slots * 32);
    this.words = new Uint32Array(buffer, byteOffset, slots * 8);
  }

  /** Copies the previous slot's hash. */
  repeat(slot: number): void {
    this.words.copyWithin(slot * 8, (slot - 1) * 8, slot * 8);
  }

  /** Hashes the messages into consecutive slots, starting at `first`. */
  putAll(first: number, messages: readonly Uint8Array[]): void {
    assert(
      (first + messages.length) * 8 <= this.words.length,
      "an area has a slot for each digest",
    );
    for (const [at, message] of messages.entries()) this.put(first + at, message);
  }

  /** Replaces each slot in the range by sha256(prefix ‖ the same slot of `others` ‖ slot). */
  putBehind(
    [from, to]: readonly [number, number],
    before: { readonly prefix: DigestArea; readonly others: DigestArea },
  ): void {
    const message = new Uint8Array(96);
    message.set(before.prefix.bytes);
    for (let slot = from; slot < to; slot++) {
      const [start, end] = [slot * 32, slot * 32 + 32];
      message.set(before.others.bytes.subarray(start, end), 32);
      message.set(this.bytes.subarray(start, end), 64);
      this.put(slot, message);
    }
  }

  /** Hashes into a slot. Also returns the digest as `sha256Text` does. */
  put(slot: number, message: Uint8Array): string {
    const text = sha256Text(message);
    this.#target.write(text, slot * 32, 32, "latin1");
    return text;
  }
}
