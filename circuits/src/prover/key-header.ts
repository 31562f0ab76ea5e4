/** The start of a proving key: its sizes, and the points that a verifier needs too. */
import { open } from "node:fs/promises";
import { viewOf } from "./sections.ts";
import { keyHeaderOf, type KeyHeader } from "./wasm/key-points.ts";

export type { KeyHeader };

export async function readKeyHeader(path: string): Promise<KeyHeader> {
  const header = await readSection(path, { id: 2 });
  const ic = await readSection(path, { id: 3 });
  return keyHeaderOf(header, ic);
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
