/** The field types of messages and binary values: big-endian integers, and strings ended by NUL. */
import { isUtf8 } from "node:buffer";
import { PostgresError, type Condition } from "./postgres-error.ts";

/** Undefined is SQL's NULL. */
export type Value = Uint8Array | undefined;

export class FieldReader {
  readonly #bytes: Buffer;
  readonly #condition: Condition;
  #offset = 0;

  /** Every method throws `condition` if the bytes do not hold what it reads. */
  constructor(bytes: Uint8Array, condition: Condition = "protocolViolation") {
    this.#bytes = bufferOf(bytes);
    this.#condition = condition;
  }

  bytes(count = this.#bytes.length - this.#offset): Buffer {
    if (count < 0 || this.#offset + count > this.#bytes.length) throw this.malformed();
    this.#offset += count;
    return this.#bytes.subarray(this.#offset - count, this.#offset);
  }

  letter(): string {
    return this.bytes(1).toString("latin1");
  }

  int16(): number {
    return this.bytes(2).readInt16BE();
  }

  int32(): number {
    return this.bytes(4).readInt32BE();
  }

  int64(): bigint {
    return this.bytes(8).readBigInt64BE();
  }

  string(): string {
    const bytes = this.bytes(this.#bytes.indexOf(0, this.#offset) - this.#offset);
    this.#offset++;
    return textOf(bytes);
  }

  value(): Value {
    const length = this.int32();
    return length === -1 ? undefined : this.bytes(length);
  }

  /** Items after their 16-bit count. */
  list<Item>(read: () => Item): Item[] {
    const items: Item[] = [];
    for (let left = this.int16() & 0xff_ff; left > 0; left--) items.push(read());
    return items;
  }

  /** Returns what was read, if nothing is left. */
  end<Read>(read: Read): Read {
    if (this.#offset < this.#bytes.length) throw this.malformed();
    return read;
  }

  malformed(): PostgresError {
    const what = this.#condition === "protocolViolation" ? "message" : "binary data";
    return new PostgresError(this.#condition, `invalid ${what} format`);
  }
}

export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

export function textOf(bytes: Uint8Array): string {
  if (isUtf8(bytes)) return bufferOf(bytes).toString();
  throw new PostgresError("characterNotInRepertoire", 'invalid byte sequence for encoding "UTF8"');
}

export function int16(number: number): Uint8Array {
  return Uint8Array.of(number >> 8, number);
}

export function int32(number: number): Uint8Array {
  return Uint8Array.of(number >> 24, number >> 16, number >> 8, number);
}

export function int64(number: bigint): Uint8Array {
  const bytes = Buffer.allocUnsafe(8);
  bytes.writeBigInt64BE(number);
  return bytes;
}

/** A NUL inside the text would end the field early, so it is replaced. */
export function string(text: string): Uint8Array {
  return Buffer.from(`${text.replaceAll("\0", "\uFFFD")}\0`);
}

/** Each value after its length. */
export function sized(values: readonly Value[]): Uint8Array[] {
  return values.flatMap((value) =>
    value === undefined ? [int32(-1)] : [int32(value.length), value],
  );
}

export function message(type: string, fields: readonly Uint8Array[] = []): Uint8Array {
  const length = fields.reduce((sum, field) => sum + field.length, 4);
  return Buffer.concat([Uint8Array.of(type.charCodeAt(0)), int32(length), ...fields]);
}
