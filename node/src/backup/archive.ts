/** A backup is a plain ustar archive. Its last entry, `SHA256`, hashes every byte before it. */
import { createHash } from "node:crypto";
import { mkdir, open, type FileHandle } from "node:fs/promises";
import { dirname, join } from "node:path";
import { CommandError, releaseName } from "#config";
import { writeLargeFile } from "#io";
import { Digest } from "./chunks.ts";

/** The first `size` bytes of an open file. */
export interface Entry {
  readonly name: string;
  readonly file: FileHandle;
  readonly size: number;
}

export const manifestName = "backup.json";
export const formatVersion = 1;

const blockBytes = 512;
const chunkBytes = 1024 * 1024;
const nameBytesMax = 100;
const trailerBytes = 4 * blockBytes;
const safeName = /^(?!.*(?:^|\/)\.\.?(?:\/|$))[^/\\:]+(?:\/[^/\\:]+)*$/;

export function isArchivable(name: string): boolean {
  return safeName.test(name) && Buffer.byteLength(name) <= nameBytesMax;
}

/** @yields the archive; `ended` gets the hash in its last entry */
export async function* archiveOf(
  entries: readonly Entry[],
  ended: (sha256: string) => void = () => undefined,
): AsyncGenerator<Uint8Array> {
  const digest = new Digest();
  yield* digest.of(contentOf(entries));
  ended(digest.hex);
  yield trailerOf(digest.hex);
}

async function* contentOf(entries: readonly Entry[]): AsyncGenerator<Uint8Array> {
  const manifest = { format: formatVersion, version: releaseName(), time: new Date() };
  const text = Buffer.from(`${JSON.stringify(manifest)}\n`);
  yield Buffer.concat(
    [headerOf(manifestName, text.length), text],
    blockBytes + padded(text.length),
  );
  for (const { name, file, size } of entries) {
    yield headerOf(name, size);
    yield* chunksOf(file, { start: 0, size });
    yield new Uint8Array(padded(size) - size);
  }
}

/** @throws CommandError `BACKUP_UNUSABLE` */
export async function verifyArchive(path: string): Promise<void> {
  await closing(await openArchive(path), (file) => verify(file, path));
}

async function verify(file: FileHandle, path: string): Promise<void> {
  const size = (await file.stat()).size - trailerBytes;
  const hash = createHash("sha256");
  for await (const chunk of chunksOf(file, { start: 0, size })) hash.update(chunk);
  const trailer = await readAt(file, { start: Math.max(size, 0), size: trailerBytes });
  if (trailer.equals(trailerOf(hash.digest("hex")))) return;
  const start = await readAt(file, { start: 0, size: blockBytes });
  throw unusable(
    path,
    start.includes("ustar")
      ? "it is damaged or cut off, as its checksum tells; take another copy"
      : "`pyralogd backup` did not write it; a file of `etcdctl snapshot save` needs " +
          "`pyralogd cluster restore`",
  );
}

/** The archive must have been verified. Only their owner can read the files. */
export async function unpackArchive(path: string, directory: string): Promise<void> {
  await closing(await openArchive(path), (file) => unpack(file, { path, directory }));
}

async function unpack(
  file: FileHandle,
  { path, directory }: { readonly path: string; readonly directory: string },
): Promise<void> {
  const end = (await file.stat()).size - trailerBytes;
  for (let start = 0; start < end;) {
    const header = await readAt(file, { start, size: blockBytes });
    const [name = ""] = header.toString("utf8", 0, nameBytesMax).split("\0");
    const size = sizeIn(header);
    const isWhole = isArchivable(name) && size >= 0 && start + blockBytes + size <= end;
    if (!isWhole) throw unusable(path, "`pyralogd backup` did not write it");
    const target = join(directory, name);
    await mkdir(dirname(target), { recursive: true, mode: 0o700 });
    const chunks = chunksOf(file, { start: start + blockBytes, size });
    await writeLargeFile({ path: target, flag: "wx" }, chunks);
    start += blockBytes + padded(size);
  }
}

export async function closing<Value>(
  file: FileHandle,
  work: (file: FileHandle) => Promise<Value>,
): Promise<Value> {
  try {
    return await work(file);
  } finally {
    await file.close();
  }
}

export function unusable(path: string, problem: string): CommandError {
  const message = `${path} cannot be restored: ${problem}`;
  return new CommandError({ code: "BACKUP_UNUSABLE", message });
}

async function openArchive(path: string): Promise<FileHandle> {
  const file = await open(path).catch(() => undefined);
  if (file !== undefined && (await file.stat()).isFile()) return file;
  await file?.close();
  throw unusable(path, "it is not a readable file; check its path and its mode");
}

/** Marks a size in binary, as GNU tar writes it where twelve octal digits (64 GiB) are too few. */
const binarySize = 0x80;

export function sizeIn(header: Buffer): number {
  if (header[124] === binarySize) return Number(header.readBigUInt64BE(128));
  return Number.parseInt(header.toString("latin1", 124, 136), 8);
}

export function headerOf(name: string, size: number): Buffer {
  const header = Buffer.alloc(blockBytes);
  header.write(name);
  header.write("0000600\u00000000000\u00000000000\0", 100);
  if (size < 8 ** 12) header.write(size.toString(8).padStart(12, "0"), 124);
  else header.fill(binarySize, 124, 125).writeBigUInt64BE(BigInt(size), 128);
  header.write("00000000000\0        0", 136);
  header.write("ustar\u000000", 257);
  const sum = header.reduce((total, byte) => total + byte, 0);
  header.write(`${sum.toString(8).padStart(6, "0")}\0`, 148);
  return header;
}

function trailerOf(sha256: string): Buffer {
  const trailer = Buffer.alloc(trailerBytes);
  headerOf("SHA256", sha256.length + 1).copy(trailer);
  trailer.write(`${sha256}\n`, blockBytes);
  return trailer;
}

function padded(size: number): number {
  return Math.ceil(size / blockBytes) * blockBytes;
}

interface Range {
  readonly start: number;
  readonly size: number;
}

async function* chunksOf(file: FileHandle, { start, size }: Range): AsyncGenerator<Buffer> {
  for (let done = 0; done < size;) {
    const chunk = await readAt(file, {
      start: start + done,
      size: Math.min(chunkBytes, size - done),
    });
    if (chunk.length === 0) throw new RangeError("a file shrank while it was read; try again");
    done += chunk.length;
    yield chunk;
  }
}

async function readAt(file: FileHandle, { start, size }: Range): Promise<Buffer> {
  const { buffer, bytesRead } = await file.read(Buffer.alloc(size), 0, size, start);
  return buffer.subarray(0, bytesRead);
}
