/** The text of an import, which is read twice: once to check it, and once to send it. */
import { isAscii } from "node:buffer";
import { randomUUID } from "node:crypto";
import { createReadStream } from "node:fs";
import { open, stat, unlink, writeFile, type FileHandle } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { encodingOf } from "@pyralog/chain/base";
import { usage } from "@pyralog/sdk/context";

/** V8 maps fresh pages for each string above 128 KiB. */
const pieceBytes = 60 * 1024;
const piecesPerRead = 8;

/** `-` is standard input. A pipe is copied to a temporary file that has no name. */
export async function openInput(path: string): Promise<FileHandle> {
  try {
    if (path === "-") return await spooled(process.stdin);
    return (await stat(path)).isFile() ? await open(path) : await spooled(createReadStream(path));
  } catch (error) {
    throw usage(`${path} cannot be read: ${error instanceof Error ? error.message : ""}`);
  }
}

async function spooled(source: AsyncIterable<Uint8Array>): Promise<FileHandle> {
  const path = join(tmpdir(), `pyralog-import-${randomUUID()}`);
  const handle = await open(path, "wx+", 0o600);
  try {
    await unlink(path);
    await writeFile(handle, source);
    return handle;
  } catch (error) {
    await handle.close();
    throw error;
  }
}

/**
 * From the start of the file, in UTF-8 or UTF-16, without a byte-order mark.
 * @yields pieces of the text
 * @throws CommandError `USAGE` naming the first line in another encoding
 */
export async function* textOf(handle: FileHandle, name: string): AsyncGenerator<string, undefined> {
  const { buffer: start, bytesRead } = await handle.read({
    buffer: new Uint8Array(2),
    position: 0,
  });
  const encoding = encodingOf(start.subarray(0, bytesRead));
  const strict = new TextDecoder(encoding, { fatal: true, ignoreBOM: true });
  let line = 1;
  /** Whether the decoder holds no part of a character, so that ASCII can bypass it. */
  let isBetween = encoding === "utf-8";
  let isFirst = true;
  for await (const bytes of piecesOf(handle)) {
    const isEnd = bytes.length === 0;
    let text: string;
    try {
      const isPlain = isBetween && isAscii(bytes);
      text = isPlain ? bytes.toString("latin1") : strict.decode(bytes, { stream: !isEnd });
    } catch (error) {
      if (!(error instanceof TypeError)) throw error;
      // Ignore leading errors from a character that began in the previous piece.
      const loose = new TextDecoder(encoding).decode(bytes).replace(/^\uFFFD{1,3}/, "");
      const at = line + newlinesIn(loose.slice(0, Math.max(0, loose.indexOf("\uFFFD"))));
      throw usage(`${name}, line ${at} is neither UTF-8 nor UTF-16; save the file as UTF-8`);
    }
    if (isFirst && text.startsWith("\uFEFF")) text = text.slice(1);
    isFirst = false;
    isBetween = encoding === "utf-8" && isAscii(bytes.subarray(-1));
    line += newlinesIn(text);
    if (text !== "") yield text;
  }
}

/** @yields the file's bytes, each piece valid until the next, and an empty piece at the end */
async function* piecesOf(handle: FileHandle): AsyncGenerator<Buffer> {
  const buffer = Buffer.alloc(piecesPerRead * pieceBytes);
  for (let position = 0; ;) {
    const { bytesRead } = await handle.read({ buffer, position });
    if (bytesRead === 0) break;
    position += bytesRead;
    for (let at = 0; at < bytesRead; at += pieceBytes) {
      yield buffer.subarray(at, Math.min(at + pieceBytes, bytesRead));
    }
  }
  yield buffer.subarray(0, 0);
}

function newlinesIn(text: string): number {
  let count = 0;
  for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) count++;
  return count;
}

/** @yields the pieces, and a line break that ends the last line */
export async function* withFinalBreak(texts: AsyncIterable<string>): AsyncGenerator<string> {
  yield* texts;
  yield "\n";
}
