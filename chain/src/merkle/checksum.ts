import { crc32 } from "#platform";

/** Below this length, calling zlib costs more than computing the CRC here. */
const callBytesMin = 200;
const table = tableOfCrc32();

/** CRC-32 of the concatenated parts. It detects corruption, not tampering. */
export function checksum(...parts: readonly Uint8Array[]): number {
  let sum = 0;
  for (const part of parts) {
    const { length } = part;
    const isShort = length < callBytesMin;
    sum = isShort ? shortSum(part, { start: 0, end: length, before: sum }) : crc32(part, sum);
  }
  return sum >>> 0;
}

/** CRC-32 of a byte range, without the cost of a subarray for short ones. */
export function checksumWithin(bytes: Uint8Array, { start, end }: Omit<Stretch, "before">): number {
  if (end - start >= callBytesMin) return crc32(bytes.subarray(start, end));
  return shortSum(bytes, { start, end, before: 0 });
}

interface Stretch {
  readonly start: number;
  readonly end: number;
  /** The CRC of the preceding bytes. */
  readonly before: number;
}

function shortSum(bytes: Uint8Array, { start, end, before }: Stretch): number {
  let sum = ~before;
  for (let at = start; at < end; at++) {
    sum = (sum >>> 8) ^ (table[(sum ^ (bytes[at] ?? 0)) & 0xff] ?? 0);
  }
  return ~sum >>> 0;
}

/** The CRC-32 table for zlib's reflected polynomial, 0xedb88320. */
function tableOfCrc32(): Int32Array {
  return Int32Array.from({ length: 256 }, (_, byte) => {
    let sum = byte;
    for (let bit = 0; bit < 8; bit++) sum = (sum & 1) === 1 ? (sum >>> 1) ^ 0xedb88320 : sum >>> 1;
    return sum;
  });
}
