import { createReadStream } from "node:fs";
import { open } from "node:fs/promises";
import { join } from "node:path";
import { ageMagic, closing, isEncrypted, loadIdentities } from "#backup";
import { unpackArchive, verifyArchive } from "#backup";
import { removeGradually, writeLargeFile } from "#io";
import { progress } from "./layout.ts";

/** Verifies and unpacks a file of `pyralogd backup`, encrypted or not. @throws CommandError */
export async function unpackFile(
  source: { readonly file: string; readonly identity?: readonly string[] | undefined },
  into: string,
): Promise<void> {
  const { file, identity = [] } = source;
  const decrypt = await loadIdentities(identity);
  const decrypted = join(into, "decrypted.tar");
  const isAge = isEncrypted(await startOf(file));
  if (isAge) {
    progress("decrypting the archive");
    await writeLargeFile({ path: decrypted }, decrypt(createReadStream(file), file));
  }
  progress("verifying the archive");
  await verifyArchive(isAge ? decrypted : file);
  progress("unpacking it");
  await unpackArchive(isAge ? decrypted : file, into);
  await removeGradually(decrypted);
}

/** Empty for an unreadable file, which verification reports. */
async function startOf(path: string): Promise<Uint8Array> {
  const start = new Uint8Array(ageMagic.length);
  const read = async (): Promise<unknown> => closing(await open(path), (file) => file.read(start));
  return read().then(
    () => start,
    () => new Uint8Array(),
  );
}
