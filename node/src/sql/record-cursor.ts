/** Walks the records of an encoded RangeResponse in place, with no object or bigint for each. */

const lengthDelimited = 2;
const recordTag = 2 * 8 + lengthDelimited;
/** Field numbers of mvccpb.KeyValue. */
const fields = { key: 1, createRevision: 2, modRevision: 3, value: 5 } as const;

export class RecordCursor {
  readonly bytes: Buffer;
  /** The whole field, which is a page of one record. */
  readonly record = { start: 0, end: 0 };
  readonly key = { start: 0, end: 0 };
  readonly value = { start: 0, end: 0 };
  createRevision = 0;
  modRevision = 0;
  #at = 0;

  constructor(page: Uint8Array) {
    this.bytes = Buffer.from(page.buffer, page.byteOffset, page.length);
  }

  /** The key as a Latin-1 string. */
  get name(): string {
    return this.bytes.toString("latin1", this.key.start, this.key.end);
  }

  /** False after the last record. */
  next(): boolean {
    while (this.#at < this.bytes.length) {
      const start = this.#at;
      const tag = this.#varint();
      const number = this.#varint();
      if (tag === recordTag) {
        this.record.start = start;
        this.record.end = this.#at + number;
        this.#record(this.record.end);
        return true;
      }
      if (tag % 8 === lengthDelimited) this.#at += number;
    }
    return false;
  }

  #record(end: number): void {
    // An empty value has no field.
    this.value.start = this.value.end;
    while (this.#at < end) {
      const tag = this.#varint();
      const number = this.#varint();
      const field = tag >> 3;
      if (field === fields.createRevision) this.createRevision = number;
      else if (field === fields.modRevision) this.modRevision = number;
      else if (field === fields.key || field === fields.value) {
        const span = field === fields.key ? this.key : this.value;
        span.start = this.#at;
        span.end = this.#at + number;
      }
      if (tag % 8 === lengthDelimited) this.#at += number;
    }
  }

  #varint(): number {
    let value = 0;
    for (let weight = 1; ; weight *= 128) {
      const byte = this.bytes[this.#at++] ?? 0;
      value += (byte & 127) * weight;
      if (byte < 128) return value;
    }
  }
}
