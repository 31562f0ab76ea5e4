/** iden3's binary files (`r1cs`, `zkey`, `ptau`): numbered sections, all numbers little-endian. */
export const fieldBytes = 32;
/** The size of an affine point. */
export const pointBytes = { G1: 64, G2: 128 } as const;

export function sectionOf(bytes: Uint8Array, wanted: number): Uint8Array {
  const view = viewOf(bytes);
  for (let at = 12; at < bytes.length;) {
    const start = at + 12;
    const end = start + Number(view.getBigUint64(at + 4, true));
    if (view.getUint32(at, true) === wanted) return bytes.subarray(start, end);
    at = end;
  }
  throw new RangeError(`the file has no section ${wanted}`);
}

export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

export function readField(view: DataView, at: number): bigint {
  let value = 0n;
  for (let word = 3; word >= 0; word--) {
    value = (value << 64n) | view.getBigUint64(at + 8 * word, true);
  }
  return value;
}

/** Memory that threads can share, where there is any: a page has it only if it is isolated. */
export function sharedBytes(length: number): Uint8Array {
  const canShare = typeof SharedArrayBuffer === "function";
  return new Uint8Array(canShare ? new SharedArrayBuffer(length) : new ArrayBuffer(length));
}
