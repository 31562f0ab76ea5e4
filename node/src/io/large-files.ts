/** Writes and deletes large files without holding up the syncs of a node on the same disk. */
import { lstat, open, readdir, rm, unlink, type FileHandle } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

/** A larger sync delays all others on the disk, and so each put of a node that runs there. */
export const unsyncedBytesMax: number = 1024 * 1024;

/** A file system that discards freed blocks can stall the disk for 0.5 ms per MiB. */
const freeing = { bytes: 2 * 1024 * 1024, pauseMs: 4 };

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

/** Closes a deleted file, and first shrinks it in steps, unless it still has another name. */
export async function freeGradually(file: FileHandle, signal?: AbortSignal): Promise<void> {
  try {
    const { size, nlink } = await file.stat();
    if (nlink > 0) return;
    for (let left = size - freeing.bytes; left > 0; left -= freeing.bytes) {
      if (signal?.aborted === true) return;
      await file.truncate(left);
      await sleep(freeing.pauseMs);
    }
  } finally {
    await file.close();
  }
}

/** Deletes a file or a directory, if it exists. Nobody may be reading its files. */
export async function removeGradually(top: string): Promise<void> {
  try {
    for (const path of await filesAt(top)) {
      const file = await open(path, "r+");
      try {
        await unlink(path);
      } finally {
        await freeGradually(file);
      }
    }
  } catch {
    // What is left goes at once, and `rm` reports why it cannot.
  }
  await rm(top, { recursive: true, force: true });
}

/** Follows no symbolic link. */
async function filesAt(path: string): Promise<readonly string[]> {
  const found = await lstat(path);
  if (!found.isDirectory()) return found.isFile() ? [path] : [];
  const entries = await readdir(path, { recursive: true, withFileTypes: true });
  return entries.filter((one) => one.isFile()).map((one) => join(one.parentPath, one.name));
}
