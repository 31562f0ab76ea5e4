/** The puzzle: a nonce for which BLAKE3(BLAKE3(subject) ‖ nonce) begins with enough zero bits. */
import { blake3 } from "@noble/hashes/blake3.js";
import { bytesFromText } from "#base";

/** Yields the number of attempts so far, every few milliseconds. */
export type Search<Value> = Generator<number, Value, undefined>;

const attemptsPerSlice = 1024;

/** The leading zero bits that this 64-bit nonce achieves. */
export function workBits(subject: string, nonce: bigint): number {
  return puzzleOf(subject)(nonce);
}

/**
 * Finds the lowest nonce with at least `bits`, in 2^bits attempts on average.
 * @yields the attempts so far
 */
export function* solveWork(subject: string, bits: number): Search<bigint> {
  const attempt = puzzleOf(subject);
  for (let count = 0; ; count++) {
    if (attempt(BigInt(count)) >= bits) return BigInt(count);
    if ((count + 1) % attemptsPerSlice === 0) yield count + 1;
  }
}

function puzzleOf(subject: string): (nonce: bigint) => number {
  const input = new Uint8Array(40);
  input.set(blake3(bytesFromText(subject)));
  const view = new DataView(input.buffer);
  return (nonce) => {
    view.setBigUint64(32, nonce);
    return leadingZeros(blake3(input));
  };
}

function leadingZeros(hash: Uint8Array): number {
  let zeros = 0;
  for (const byte of hash) {
    zeros += Math.clz32(byte) - 24;
    if (byte !== 0) break;
  }
  return zeros;
}
