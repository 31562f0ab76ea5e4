/** Writes, copies and deletes large files without holding up a node's syncs on the same disk. */
import { createReadStream } from "node:fs";
import { cp, lstat, open, readdir, rm, stat, unlink } from "node:fs/promises";
import { dirname, join } from "node:path";
import { PortError } from "#ports";
import { FreeingQueue } from "./freeing-queue.ts";

/** A larger sync delays all others on the disk, and so each put of a node that runs there. */
export const unsyncedBytesMax: number = 1024 * 1024;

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

/** Follows symbolic links. @throws PortError `LOCKED` if a file shrinks meanwhile */
export async function copyDirectory(from: string, to: string): Promise<void> {
  await cp(from, to, { recursive: true, dereference: true, filter: copyIfFile });
}

/** `cp` never ends if a file shrinks meanwhile, as a freed one does. Returns true for the rest. */
async function copyIfFile(source: string, path: string): Promise<boolean> {
  const before = await stat(source);
  if (!before.isFile()) return true;
  await writeLargeFile({ path }, chunksOf(source));
  if ((await stat(path)).size >= before.size) return false;
  const message = `${source} shrank while it was copied; stop the node, and try again`;
  throw new PortError({ code: "LOCKED", message });
}

/** @yields the file's bytes; it is not opened before the first is asked for */
async function* chunksOf(path: string): AsyncGenerator<Uint8Array> {
  yield* createReadStream(path, { highWaterMark: unsyncedBytesMax });
}

/** Deletes a file or a directory, if it exists. Nobody may be reading its files. */
export async function removeGradually(top: string): Promise<void> {
  const queue = new FreeingQueue(dirname(top));
  try {
    for (const path of await filesAt(top)) {
      const file = await open(path, "r+");
      try {
        await unlink(path);
      } finally {
        queue.add(file);
        await queue.freed();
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
