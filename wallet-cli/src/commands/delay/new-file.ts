/** Output files appear whole or not at all, and replace nothing. */
import { accessSync, constants, existsSync } from "node:fs";
import { rename, rm, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { usage } from "@pyralog/sdk/context";

/** Call before long work. @throws CommandError `USAGE` if the path exists or cannot be written */
export function assertFree(path: string): void {
  if (existsSync(path)) throw usage(`${path} exists; remove it, or name another with --output`);
  try {
    accessSync(dirname(path), constants.W_OK);
  } catch {
    throw usage(`${dirname(path)} cannot be written; name another place with --output`);
  }
}

export async function writeWhole(
  path: string,
  pieces: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): Promise<void> {
  const draft = `${path}.${process.pid}.partial`;
  try {
    await writeFile(draft, pieces, { mode: 0o600, flush: true });
    await rename(draft, path);
  } catch (error) {
    await rm(draft, { force: true });
    if (!(error instanceof Error && "syscall" in error)) throw error;
    throw usage(`${path} cannot be written: ${error.message}`);
  }
}
