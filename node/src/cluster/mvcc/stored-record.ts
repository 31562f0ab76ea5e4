/**
 * A cursor over the records of a block (see `version-records.ts`). It reads their
 * fields in place: the codec would make two arrays and four bigints for each of millions.
 */
import { assert } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { headerBytes, int32At, revisionAt, tags } from "./version-records.ts";

export class StoredRecord {
  main = 0;
  sub = 0;
  /** The length of the record's KeyValue. */
  length = 0;
  createRevision = 0;
  version = 0;
  lease = 0n;
  readonly key: { -readonly [Name in keyof etcd.Span]: etcd.Span[Name] };
  readonly #block: Uint8Array;
  #at: number;
  #valueStart = 0;
  #valueEnd = 0;

  constructor(block: Uint8Array, offset = 0) {
    this.#block = block;
    this.#at = offset;
    this.key = { bytes: block, view: undefined, start: 0, end: 0 };
  }

  /** The offset after the record. */
  get end(): number {
    return this.#at;
  }

  get value(): Uint8Array {
    return this.#block.subarray(this.#valueStart, this.#valueEnd);
  }

  /** Returns false after the last record. */
  next(): boolean {
    const offset = this.#at;
    if (offset === this.#block.length) return false;
    this.main = revisionAt(this.#block, offset);
    this.sub = int32At(this.#block, offset + 8);
    this.length = int32At(this.#block, offset + 12);
    this.#at += headerBytes;
    const end = this.#at + this.length;
    assert(end <= this.#block.length, "a block holds whole versions");
    const keyBytes = this.#field(tags.key, end);
    this.key.start = this.#at;
    this.key.end = this.#at += keyBytes;
    this.createRevision = this.#field(tags.createRevision, end);
    this.#field(tags.modRevision, end);
    this.version = this.#field(tags.version, end);
    const valueBytes = this.#field(tags.value, end);
    this.#valueStart = this.#at;
    this.#valueEnd = this.#at += valueBytes;
    const isLeased = this.#at < end && this.#block[this.#at] === tags.lease;
    assert(isLeased || this.#at === end, "a version's fields stand in their order");
    this.lease = isLeased
      ? etcd.keyValueWire.decode(this.#block.subarray(this.#at, end)).lease
      : 0n;
    this.#at = end;
    return true;
  }

  /** The number or length after this tag; zero if the record has another field here. */
  #field(tag: number, end: number): number {
    if (this.#at >= end || this.#block[this.#at] !== tag) return 0;
    let value = 0;
    for (let factor = 1, byte = 0x80; byte >= 0x80; factor *= 0x80) {
      byte = this.#block[++this.#at] ?? 0;
      value += (byte & 0x7f) * factor;
    }
    this.#at++;
    return value;
  }
}
