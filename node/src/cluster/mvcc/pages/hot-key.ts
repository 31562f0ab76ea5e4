/**
 * The latest updates of a frequently written key, which enter its leaf together. One by one, each
 * would move the rest of the leaf, and many such leaves do not fit the processor's cache.
 */
import { encodeFields, type Entry } from "./leaf.ts";
import { PageBytes } from "./page-bytes.ts";

/** The largest entry besides its key. */
const entryBytesMax = 64;
const cursor = new PageBytes();

export class HotKey {
  readonly key: string;
  newest: Entry;
  /** How many entries the leaf lacks: the newest, and the replaced ones. */
  count = 0;
  /** Replaced entries in a leaf's format. It fills from the end, since the newest comes first. */
  readonly #bytes: Uint8Array;
  #start: number;

  static fits(key: string, bytesMax: number): boolean {
    return key.length < 0x80 && key.length + entryBytesMax < bytesMax;
  }

  /** The leaf has the entry. */
  constructor({ key, entry, bytesMax }: { key: string; entry: Entry; bytesMax: number }) {
    this.key = key;
    this.newest = entry;
    this.#bytes = new Uint8Array(bytesMax);
    this.#start = bytesMax;
  }

  get isFull(): boolean {
    return this.#start < this.key.length + entryBytesMax;
  }

  get replaced(): Uint8Array {
    return this.#bytes.subarray(this.#start);
  }

  push(entry: Entry): void {
    if (this.count++ > 0) this.#keepReplaced();
    this.newest = entry;
  }

  /** Call once the leaf has all entries. */
  clear(): void {
    this.count = 0;
    this.#start = this.#bytes.length;
  }

  #keepReplaced(): void {
    const bytes = this.#bytes;
    const { bytes: fields, at: length } = encodeFields(this.newest, false);
    this.#start -= 2 + this.key.length + length;
    cursor.moveTo(bytes, this.#start).putText(this.key);
    let to = cursor.at;
    bytes[to++] = length;
    for (let from = 0; from < length; from++) bytes[to++] = fields[from] ?? 0;
  }
}
