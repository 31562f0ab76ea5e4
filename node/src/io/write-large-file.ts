import { open } from "node:fs/promises";

/** A larger sync delays all others on the disk, and so each put of a node that runs there. */
export const unsyncedBytesMax: number = 4 * 1024 * 1024;

/** Writes a file that only its owner can read, and syncs it piece by piece. */
export async function writeLargeFile(
  { path, flag = "w" }: { readonly path: string; readonly flag?: "w" | "wx" },
  chunks: AsyncIterable<Uint8Array>,
): Promise<void> {
  const file = await open(path, flag, 0o600);
  try {
    let unsynced = 0;
    for await (const chunk of chunks) {
      await file.writeFile(chunk);
      unsynced += chunk.length;
      if (unsynced < unsyncedBytesMax) continue;
      await file.datasync();
      unsynced = 0;
    }
    await file.sync();
  } finally {
    await file.close();
  }
}
