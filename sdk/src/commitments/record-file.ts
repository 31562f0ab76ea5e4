/**
 * A commitment's records on disk, in key order. `records` holds keys and values back to back, and
 * `index` holds for each record its offset (8 bytes) and the lengths of key and value (4 each).
 */
import { open, type FileHandle } from "node:fs/promises";
import { readSync } from "node:fs";
import { join } from "node:path";
import { compareBytes, concatBytes } from "@pyralog/chain/base";
import type { DataRecord } from "@pyralog/circuits/commitments";

const entryBytes = 16;
/** No record is larger; a damaged index must not allocate more. */
const recordBytesMax = 64 * 1024 * 1024;

export class RecordFile {
  readonly #records: FileHandle;
  readonly #index: FileHandle;
  #size = 0;

  private constructor(files: { readonly records: FileHandle; readonly index: FileHandle }) {
    this.#records = files.records;
    this.#index = files.index;
  }

  /** @param flags `wx+` creates the files, and `r` opens them for reading */
  static async open(folder: string, flags: "wx+" | "r"): Promise<RecordFile> {
    const records = await open(join(folder, "records"), flags, 0o600);
    try {
      return new RecordFile({ records, index: await open(join(folder, "index"), flags, 0o600) });
    } catch (error) {
      await records.close();
      throw error;
    }
  }

  async append(records: readonly DataRecord[]): Promise<void> {
    const entries = new DataView(new ArrayBuffer(records.length * entryBytes));
    for (const [at, { key, value }] of records.entries()) {
      entries.setBigUint64(at * entryBytes, BigInt(this.#size));
      entries.setUint32(at * entryBytes + 8, key.length);
      entries.setUint32(at * entryBytes + 12, value.length);
      this.#size += key.length + value.length;
    }
    await this.#records.writeFile(concatBytes(records.flatMap(({ key, value }) => [key, value])));
    await this.#index.writeFile(new Uint8Array(entries.buffer));
  }

  at(index: number): DataRecord {
    const position = index * entryBytes;
    const entry = new DataView(readAt(this.#index, { position, length: entryBytes }).buffer);
    const keyLength = entry.getUint32(8);
    const length = Math.min(keyLength + entry.getUint32(12), recordBytesMax);
    const bytes = readAt(this.#records, { position: Number(entry.getBigUint64(0)), length });
    return { key: bytes.subarray(0, keyLength), value: bytes.subarray(keyLength) };
  }

  /** A binary search among the first `count` records. */
  indexOf(key: Uint8Array, count: number): number | undefined {
    for (let [low, high] = [0, count]; low < high;) {
      const middle = Math.floor((low + high) / 2);
      const order = compareBytes(this.at(middle).key, key);
      if (order === 0) return middle;
      if (order < 0) low = middle + 1;
      else high = middle;
    }
    return undefined;
  }

  async sync(): Promise<void> {
    await Promise.all([this.#records.sync(), this.#index.sync()]);
  }

  async close(): Promise<void> {
    await Promise.all([this.#records.close(), this.#index.close()]);
  }
}

/** @throws RangeError if the file ends too early */
export function readAt(
  file: FileHandle,
  { position, length }: { readonly position: number; readonly length: number },
): Uint8Array {
  const bytes = new Uint8Array(length);
  if (length === 0 || readSync(file.fd, bytes, { position }) === length) return bytes;
  throw new RangeError("a file is truncated");
}
