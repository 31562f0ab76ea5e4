/**
 * A replica's content: records, each behind two 32-bit lengths, then zeros up to the replica's
 * size, all under AES-256-GCM with the tag last. The first record holds the prefix.
 */
import { createCipheriv, createDecipheriv, hkdfSync } from "node:crypto";
import { mkdtemp, open, rm, type FileHandle } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bytesFromText, concatBytes } from "@pyralog/chain/base";
import { storageLimits, storageReplica, type storageWires } from "@pyralog/chain/modules";
import { CommandError, usage } from "#context";
import type { Pair } from "../data/file-record.ts";

type Shape = Pick<storageWires.Terms, "segments" | "segmentChunks">;

export interface DealSecrets {
  readonly key: Uint8Array;
  /** Seed of the hash chain. */
  readonly seed: Uint8Array;
}

const [lengthsBytes, tagBytes] = [8, 16];
/** A zero nonce is safe, because each key encrypts only once. */
const nonce = new Uint8Array(12);
const formatKey = bytesFromText("pyralog backup 1");
const largest = {
  segments: storageLimits.segmentsMax,
  segmentChunks: storageLimits.segmentChunksMax,
};

/** Derives from the account's key, so the mnemonic and the chain suffice to decrypt any replica. */
export function secretsOf(secretKey: Uint8Array, salt: Uint8Array): DealSecrets {
  const derive = (info: string): Uint8Array =>
    new Uint8Array(hkdfSync("sha256", secretKey, salt, info, 32));
  return { key: derive("pyralog storage key"), seed: derive("pyralog storage audits") };
}

/** Ciphertext in a temporary file without a name, which no crash leaves behind. */
export class Archive {
  readonly #file: FileHandle;
  #bytes = 0;

  private constructor(file: FileHandle) {
    this.#file = file;
  }

  static async use<Value>(work: (archive: Archive) => Promise<Value>): Promise<Value> {
    let file: FileHandle | undefined;
    try {
      const folder = await mkdtemp(join(tmpdir(), "pyralog-storage-"));
      file = await open(join(folder, "replica"), "wx+", 0o600);
      await rm(folder, { recursive: true });
      return await work(new Archive(file));
    } catch (error) {
      if (!(error instanceof Error && "syscall" in error)) throw error;
      throw usage(`the replica cannot be kept in ${tmpdir()} (set TMPDIR): ${error.message}`);
    } finally {
      await file?.close();
    }
  }

  async append(bytes: Uint8Array): Promise<void> {
    await this.#file.writeFile(bytes);
    this.#bytes += bytes.length;
  }

  /** @yields the segments in order */
  async *segments(shape: Shape): AsyncGenerator<Uint8Array> {
    const size = storageReplica.segmentBytesOf(shape);
    for (let number = 0; number < shape.segments; number++) {
      const { buffer } = await this.#file.read(new Uint8Array(size), 0, size, number * size);
      yield buffer;
    }
  }

  /** Fills an empty archive. @throws CommandError `USAGE` beyond the largest replica */
  async encrypt(
    pages: AsyncIterable<readonly Pair[]>,
    { key, prefix }: { readonly key: Uint8Array; readonly prefix: Uint8Array },
  ): Promise<Shape> {
    const cipher = createCipheriv("aes-256-gcm", key, nonce);
    const add = async (records: readonly Pair[]): Promise<Shape> => {
      await this.append(cipher.update(concatBytes(records.flatMap(framed))));
      const shape = storageReplica.shapeFor(this.#bytes + lengthsBytes + tagBytes);
      if (shape !== undefined) return shape;
      const mebibytes = storageReplica.replicaBytesOf(largest) / 2 ** 20;
      throw usage(`a replica holds ${mebibytes} MiB at most; make a deal for each part of it`);
    };
    let shape = await add([{ key: formatKey, value: prefix }]);
    for await (const page of pages) shape = await add(page);
    const padding = new Uint8Array(storageReplica.replicaBytesOf(shape) - this.#bytes - tagBytes);
    await this.append(concatBytes([cipher.update(padding), cipher.final(), cipher.getAuthTag()]));
    return shape;
  }

  /** Checks the tag, so that nothing is read that the key did not encrypt. */
  async open(sealed: Shape & { readonly key: Uint8Array }): Promise<{
    readonly prefix: Uint8Array;
    readonly records: () => AsyncGenerator<Pair>;
  }> {
    for await (const _ of this.#plaintext(sealed));
    const all = (): AsyncGenerator<Pair> => recordsIn(this.#plaintext(sealed));
    const { value: first } = await all().next();
    if (first === undefined || Buffer.compare(first.key, formatKey) !== 0) {
      throw usage("the replica has a newer format; install a newer wallet");
    }
    async function* records(): AsyncGenerator<Pair> {
      const rest = all();
      await rest.next();
      yield* rest;
    }
    return { prefix: first.value, records };
  }

  async *#plaintext(sealed: Shape & { readonly key: Uint8Array }): AsyncGenerator<Uint8Array> {
    const decipher = createDecipheriv("aes-256-gcm", sealed.key, nonce);
    let left = sealed.segments;
    for await (const segment of this.segments(sealed)) {
      if (--left === 0) decipher.setAuthTag(segment.subarray(-tagBytes));
      yield decipher.update(left === 0 ? segment.subarray(0, -tagBytes) : segment);
    }
    try {
      decipher.final();
    } catch (cause) {
      const message = "this key did not encrypt the replica; nothing was restored";
      throw new CommandError({ code: "REPLICA_INVALID", message, cause });
    }
  }
}

function framed({ key, value }: Pair): readonly Uint8Array[] {
  const lengths = Buffer.alloc(lengthsBytes);
  lengths.writeUInt32BE(key.length, 0);
  lengths.writeUInt32BE(value.length, 4);
  return [lengths, key, value];
}

/** @yields the records; no key is empty, so the padding ends them */
async function* recordsIn(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Pair> {
  let rest = Buffer.alloc(0);
  for await (const piece of pieces) {
    rest = Buffer.concat([rest, piece]);
    while (rest.length >= lengthsBytes) {
      const keyEnd = lengthsBytes + rest.readUInt32BE(0);
      const end = keyEnd + rest.readUInt32BE(4);
      if (keyEnd === lengthsBytes) return;
      if (end > rest.length) break;
      yield { key: rest.subarray(lengthsBytes, keyEnd), value: rest.subarray(keyEnd, end) };
      rest = rest.subarray(end);
    }
  }
}
