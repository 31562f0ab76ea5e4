/**
 * The time-lock puzzle of Rivest, Shamir and Wagner: the key is a number squared many times modulo
 * a fresh RSA modulus, whose factors give the encrypter a shortcut and are then discarded.
 *
 * File layout: name, squarings, modulus, base, AES-256-GCM ciphertext and tag, and a SHA-256 of all
 * that, which detects damage before the work starts.
 */
import {
  createCipheriv,
  createDecipheriv,
  createHash,
  generateKeyPairSync,
  randomBytes,
} from "node:crypto";
import { createReadStream, statSync } from "node:fs";
import {
  bigEndian,
  bytesFromText,
  concatBytes,
  equalBytes,
  fromBigEndian,
} from "@pyralog/chain/base";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { isDryRun } from "../data/on-node.ts";
import { squaringsFrom, squaringsMax, withProgress, type AmountWords } from "./amount.ts";
import { createGroup, elementBytes, slowPower, stepSquarings } from "./group.ts";
import { assertFree, writeWhole } from "./new-file.ts";
import { ProgressFile } from "./progress-file.ts";

export interface Files {
  readonly file: string;
  readonly to: string | undefined;
}

const name = bytesFromText("pyralog timelock 1\n");
const headerBytes = name.length + 8 + 2 * elementBytes;
const [tagBytes, checksumBytes] = [16, 32];
/** Below GCM's limit for one key. */
const fileBytesMax = 32 * 2 ** 30;
const suffix = ".timelock";
/** A zero nonce is safe, because each key encrypts only once. */
const nonce = new Uint8Array(12);

function keyOf(header: Uint8Array, solution: bigint): Uint8Array {
  return createHash("sha256").update(header).update(bigEndian(solution, elementBytes)).digest();
}

function sizeOf(file: string): number {
  const found = statSync(file, { throwIfNoEntry: false });
  if (found?.isFile() !== true) throw usage(`${file} is no file; check its path`);
  if (found.size <= fileBytesMax + 1024) return found.size;
  throw usage(`${file} is larger than 32 GiB; lock a key instead, and encrypt the file with it`);
}

/** @yields the bytes from `start` to before `end` */
async function* piecesOf(
  file: string,
  [start, end]: readonly [number, number],
): AsyncGenerator<Buffer> {
  try {
    if (end > start) yield* createReadStream(file, { start, end: end - 1 });
  } catch (error) {
    throw usage(`${file} cannot be read: ${String(error)}`);
  }
}

async function bytesAt(file: string, range: readonly [number, number]): Promise<Uint8Array> {
  const pieces: Uint8Array[] = [];
  for await (const piece of piecesOf(file, range)) pieces.push(piece);
  return concatBytes(pieces);
}

export async function sealFile(context: Context, words: AmountWords & Files): Promise<void> {
  const { output } = context;
  const { file, to = file + suffix } = words;
  const size = sizeOf(file);
  assertFree(to);
  const jwk = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({
    format: "jwk",
  });
  const [p = 0n, q = 0n] = [jwk.p, jwk.q].map((text = "") =>
    fromBigEndian(Buffer.from(text, "base64url")),
  );
  const modulus = p * q;
  const squarings = squaringsFrom(
    words,
    createGroup(modulus, (text) => output.say(text)),
  );
  if (isDryRun(context, `lock ${file} for ${squarings} squarings`)) return;
  const base = 2n + fromBigEndian(randomBytes(elementBytes - 1));
  const exponent = slowPower(2n, { exponent: BigInt(squarings), modulus: (p - 1n) * (q - 1n) });
  const numbers = [modulus, base].map((one) => bigEndian(one, elementBytes));
  const header = concatBytes([name, bigEndian(BigInt(squarings), 8), ...numbers]);
  const key = keyOf(header, slowPower(base, { exponent, modulus }));
  await writeWhole(to, sealed(piecesOf(file, [0, size]), { header, key }));
  output.answer({
    json: { file: to, squarings },
    text: `${to} opens after ${squarings} squarings. ${file} is still there.`,
  });
}

/** @yields the whole file */
async function* sealed(
  pieces: AsyncIterable<Uint8Array>,
  { header, key }: { readonly header: Uint8Array; readonly key: Uint8Array },
): AsyncGenerator<Uint8Array> {
  const cipher = createCipheriv("aes-256-gcm", key, nonce);
  const checksum = createHash("sha256");
  const counted = (bytes: Uint8Array): Uint8Array => {
    checksum.update(bytes);
    return bytes;
  };
  yield counted(header);
  for await (const piece of pieces) yield counted(cipher.update(piece));
  yield counted(concatBytes([cipher.final(), cipher.getAuthTag()]));
  yield checksum.digest();
}

export async function openFile(context: Context, words: Files): Promise<void> {
  const { output } = context;
  const { file } = words;
  const to = words.to ?? (file.endsWith(suffix) ? file.slice(0, -suffix.length) : `${file}.opened`);
  const { header, tag, end, modulus, base, squarings } = await readLock(file);
  assertFree(to);
  if (isDryRun(context, `square ${squarings} times to open ${file}`)) return;
  const group = createGroup(modulus, (text) => output.say(text));
  const progress = new ProgressFile(`${to}.progress`, header);
  let state = progress.load() ?? { done: 0, value: base };
  const resumedAt = state.done;
  if (resumedAt > 0) output.say(`Resuming after ${resumedAt} of ${squarings} squarings.`);
  function* square(): Generator<number, void> {
    while (state.done < squarings) {
      yield state.done;
      const times = Math.min(stepSquarings, squarings - state.done);
      state = { done: state.done + times, value: group.square(state.value, times) };
    }
  }
  await withProgress(square(), { output, total: squarings, pause: () => progress.save(state) });
  progress.save(state);
  const key = keyOf(header, state.value);
  await writeWhole(to, opened(piecesOf(file, [headerBytes, end]), { key, tag }));
  progress.remove();
  output.answer({ json: { file: to, squarings, resumedAt }, text: `Opened as ${to}.` });
}

interface Lock {
  readonly header: Uint8Array;
  readonly squarings: number;
  readonly modulus: bigint;
  readonly base: bigint;
  /** Offset of the ciphertext's end. */
  readonly end: number;
  readonly tag: Uint8Array;
}

async function readLock(file: string): Promise<Lock> {
  const size = sizeOf(file);
  const end = size - tagBytes - checksumBytes;
  const header = await bytesAt(file, [0, headerBytes]);
  if (!equalBytes(header.subarray(0, name.length - 1), name.subarray(0, -1))) {
    throw usage(`${file} is not what \`pyralog timelock seal\` writes`);
  }
  const checksum = createHash("sha256");
  for await (const piece of piecesOf(file, [0, size - checksumBytes])) checksum.update(piece);
  const trailer = await bytesAt(file, [Math.max(0, end), size]);
  const numberAt = (from: number, length: number): bigint =>
    fromBigEndian(header.subarray(name.length + from, name.length + from + length));
  const squarings = Number(numberAt(0, 8));
  const [modulus, base] = [numberAt(8, elementBytes), numberAt(8 + elementBytes, elementBytes)];
  const isPuzzle = squarings <= squaringsMax && modulus >> 2047n === 1n && base < modulus;
  if (
    end < headerBytes ||
    !isPuzzle ||
    !equalBytes(checksum.digest(), trailer.subarray(tagBytes))
  ) {
    throw usage(`${file} is damaged; it is binary, and must be copied unchanged`);
  }
  return { header, squarings, modulus, base, end, tag: trailer.subarray(0, tagBytes) };
}

/** @yields the plaintext, which is authentic only if the generator ends without an error */
async function* opened(
  pieces: AsyncIterable<Uint8Array>,
  { key, tag }: { readonly key: Uint8Array; readonly tag: Uint8Array },
): AsyncGenerator<Uint8Array> {
  const decipher = createDecipheriv("aes-256-gcm", key, nonce).setAuthTag(tag);
  for await (const piece of pieces) yield decipher.update(piece);
  try {
    decipher.final();
  } catch {
    throw usage("the squarings do not give this file's key: it was changed, or sealed wrongly");
  }
}
