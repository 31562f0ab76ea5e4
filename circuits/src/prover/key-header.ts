/** The start of a proving key: its sizes, and the points that a verifier needs too. */
import { open } from "node:fs/promises";
import { pointBytes, viewOf } from "./sections.ts";

/** Points are affine, little-endian and in Montgomery form. */
export interface KeyHeader {
  readonly signals: number;
  readonly publicSignals: number;
  readonly domain: number;
  readonly alpha1: Uint8Array;
  readonly beta1: Uint8Array;
  readonly beta2: Uint8Array;
  readonly gamma2: Uint8Array;
  readonly delta1: Uint8Array;
  readonly delta2: Uint8Array;
  /** One more than there are public signals. */
  readonly ic: readonly Uint8Array[];
}

export async function readKeyHeader(path: string): Promise<KeyHeader> {
  const header = await readSection(path, { id: 2 });
  const ic = await readSection(path, { id: 3 });
  const view = viewOf(header);
  let at = 84;
  const next = (group: "G1" | "G2"): Uint8Array => header.slice(at, (at += pointBytes[group]));
  return {
    signals: view.getUint32(72, true),
    publicSignals: view.getUint32(76, true),
    domain: view.getUint32(80, true),
    alpha1: next("G1"),
    beta1: next("G1"),
    beta2: next("G2"),
    gamma2: next("G2"),
    delta1: next("G1"),
    delta2: next("G2"),
    ic: Array.from({ length: ic.length / pointBytes.G1 }, (_, index) =>
      ic.slice(index * pointBytes.G1, (index + 1) * pointBytes.G1),
    ),
  };
}

/**
 * One section of an iden3 file, or its first `bytesMax`, in memory that threads can share.
 * @throws RangeError if the file has no such section, or ends within it
 */
export async function readSection(
  path: string,
  { id, bytesMax = Infinity }: { readonly id: number; readonly bytesMax?: number },
): Promise<Uint8Array> {
  const file = await open(path);
  try {
    const { size } = await file.stat();
    const start = new Uint8Array(12);
    for (let at = 12; at + 12 <= size;) {
      await file.read(start, 0, 12, at);
      const length = Number(viewOf(start).getBigUint64(4, true));
      if (at + 12 + length > size) break;
      if (viewOf(start).getUint32(0, true) === id) {
        const bytes = new Uint8Array(new SharedArrayBuffer(Math.min(length, bytesMax)));
        await file.read(bytes, 0, bytes.length, at + 12);
        return bytes;
      }
      at += 12 + length;
    }
    throw new RangeError(`${path} has no complete section ${id}`);
  } finally {
    await file.close();
  }
}
