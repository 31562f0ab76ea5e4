/**
 * Numbers of 32 bytes, little-endian and below 2^255, in digits that may be negative: a digit d of
 * a point and −d of the opposite one are the same, so half as many sums have to be kept apart.
 */
const numberBytes = 32;

/** A digit of every number in each window, from −2^(bits−1) to 2^(bits−1); 16 bits at most. */
export function signedDigits(numbers: Uint8Array, bits: number): readonly Int32Array[] {
  const count = numbers.length / numberBytes;
  const windows = Math.ceil((8 * numberBytes) / bits);
  const base = 2 ** bits;
  const carries = new Uint8Array(count);
  return Array.from({ length: windows }, (_, window) => {
    const digits = new Int32Array(count);
    for (let index = 0; index < count; index++) {
      const plain = bitsAt(numbers, { index, from: window * bits }) & (base - 1);
      const digit = plain + (carries[index] ?? 0);
      const isBeyond = digit > base / 2;
      digits[index] = isBeyond ? digit - base : digit;
      carries[index] = isBeyond ? 1 : 0;
    }
    return digits;
  });
}

/** At least 17 bits, as far as the number has them. */
function bitsAt(
  numbers: Uint8Array,
  { index, from }: { readonly index: number; readonly from: number },
): number {
  const first = Math.floor(from / 8);
  let value = 0;
  for (let byte = Math.min(first + 2, numberBytes - 1); byte >= first; byte--) {
    value = value * 256 + (numbers[index * numberBytes + byte] ?? 0);
  }
  return value >>> (from % 8);
}
