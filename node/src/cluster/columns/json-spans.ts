/**
 * Validates a JSON object (RFC 8259) and finds its fields, without building values: `JSON.parse`
 * would round the numbers whose digits decide a column's type. Each function takes the position
 * where its token starts, and returns the position after it, or `failed`. It also takes a
 * byte-order mark, and the `NaN` and `Infinity` that Python writes.
 */
import { tableLimits } from "./limits.ts";

export interface Span {
  readonly start: number;
  readonly end: number;
}

const failed = -1;
const [quote, backslash, comma, colon] = [0x22, 0x5c, 0x2c, 0x3a];
const [openBrace, closeBrace, openBracket, closeBracket] = [0x7b, 0x7d, 0x5b, 0x5d];
const [plus, minus, point, zero, nine, smallE] = [0x2b, 0x2d, 0x2e, 0x30, 0x39, 0x65];
const escape = /^\\(?:["\\/bfnrt]|u(?![dD][89a-fA-F])\p{AHex}{4})/u;
const surrogates = /^\\u[dD][89abAB]\p{AHex}{2}\\u[dD][c-fC-F]\p{AHex}{2}/u;
const loneSurrogate = /^\\u\p{AHex}{4}/u;
const byteOrderMark = 0xef_bb_bf;
const words = new Map(
  ["true", "false", "NaN", "Infinity"].map((word) => [word.charCodeAt(0), word]),
);
const escapeBytesMax = 12;

export class JsonSpans {
  /** Four numbers for each field: where its quoted name starts and ends, and its value. */
  readonly spans: number[] = [];
  /** How many of `spans` belong to the last object. */
  length = 0;
  /** False with a byte-order mark, a lone surrogate or a nested name that may repeat. */
  isPlain = true;
  /** By depth, the hashes of the names so far in a nested object. */
  readonly #names: Set<number>[] = [];
  #bytes: Buffer = Buffer.alloc(0);
  #end = 0;

  /** Whether these bytes, which are valid UTF-8, are one JSON object. */
  scan(bytes: Buffer, { start, end }: Span): boolean {
    this.#bytes = bytes;
    this.#end = end;
    this.length = 0;
    this.isPlain = end - start < 3 || bytes.readUIntBE(start, 3) !== byteOrderMark;
    const at = this.#space(this.isPlain ? start : start + 3);
    if (this.#byte(at) !== openBrace) return false;
    const after = this.#object(at, 0);
    return after !== failed && this.#space(after) === end;
  }

  #byte(at: number): number {
    return at < this.#end ? (this.#bytes[at] ?? 0) : 0;
  }

  #space(start: number): number {
    for (let at = start; ; at++) {
      const byte = this.#byte(at);
      if (byte !== 0x20 && byte !== 0x0a && byte !== 0x0d && byte !== 0x09) return at;
    }
  }

  #value(at: number, depth: number): number {
    const byte = this.#byte(at);
    if (byte === quote) return this.#string(at);
    if (byte === minus || (byte >= zero && byte <= nine)) return this.#number(at);
    if (depth > tableLimits.jsonDepthMax) return failed;
    if (byte === openBrace) return this.#object(at, depth);
    if (byte === openBracket) return this.#array(at, depth);
    return this.#word(at, words.get(byte) ?? "null");
  }

  #object(start: number, depth: number): number {
    let at = this.#space(start + 1);
    if (this.#byte(at) === closeBrace) return at + 1;
    if (depth > 0) (this.#names[depth] ??= new Set()).clear();
    for (;;) {
      const nameEnd = this.#name(at);
      if (nameEnd === failed) return failed;
      const separator = this.#space(nameEnd);
      if (this.#byte(separator) !== colon) return failed;
      const valueStart = this.#space(separator + 1);
      const valueEnd = this.#value(valueStart, depth + 1);
      if (valueEnd === failed) return failed;
      if (depth === 0) {
        this.spans[this.length++] = at;
        this.spans[this.length++] = nameEnd;
        this.spans[this.length++] = valueStart;
        this.spans[this.length++] = valueEnd;
      } else this.#noteName({ start: at, end: nameEnd }, depth);
      at = this.#space(valueEnd);
      if (this.#byte(at) !== comma) return this.#byte(at) === closeBrace ? at + 1 : failed;
      at = this.#space(at + 1);
    }
  }

  #name(at: number): number {
    return this.#byte(at) === quote ? this.#string(at) : failed;
  }

  #noteName({ start, end }: Span, depth: number): void {
    let hash = 0;
    for (let at = start; at < end; at++) {
      const byte = this.#byte(at);
      // An escape can spell the same name in other bytes.
      if (byte === backslash) this.isPlain = false;
      hash = (Math.imul(hash, 31) + byte) & 0x3f_ff_ff_ff;
    }
    const names = this.#names[depth];
    if (names?.size === names?.add(hash).size) this.isPlain = false;
  }

  #array(start: number, depth: number): number {
    let at = this.#space(start + 1);
    if (this.#byte(at) === closeBracket) return at + 1;
    for (;;) {
      const end = this.#value(at, depth + 1);
      if (end === failed) return failed;
      at = this.#space(end);
      if (this.#byte(at) !== comma) return this.#byte(at) === closeBracket ? at + 1 : failed;
      at = this.#space(at + 1);
    }
  }

  #string(start: number): number {
    const bytes = this.#bytes;
    const end = this.#end;
    for (let at = start + 1; at < end; at++) {
      const byte = bytes[at] ?? 0;
      if (byte === quote) return at + 1;
      if (byte < 0x20) return failed;
      if (byte !== backslash) continue;
      const text = bytes.toString("latin1", at, Math.min(end, at + escapeBytesMax));
      const whole = escape.exec(text) ?? surrogates.exec(text);
      const found = whole ?? loneSurrogate.exec(text);
      if (found === null) return failed;
      if (whole === null) this.isPlain = false;
      at += found[0].length - 1;
    }
    return failed;
  }

  #number(start: number): number {
    let at = this.#byte(start) === minus ? start + 1 : start;
    if (this.#byte(at) === 0x49) return this.#word(at, "Infinity");
    at = this.#byte(at) === zero ? at + 1 : this.#digits(at);
    if (at !== failed && this.#byte(at) === point) at = this.#digits(at + 1);
    if (at === failed || (this.#byte(at) | 0x20) !== smallE) return at;
    const sign = this.#byte(at + 1);
    return this.#digits(sign === plus || sign === minus ? at + 2 : at + 1);
  }

  #digits(start: number): number {
    let at = start;
    while (this.#byte(at) >= zero && this.#byte(at) <= nine) at++;
    return at === start ? failed : at;
  }

  #word(start: number, word: string): number {
    for (let at = 0; at < word.length; at++) {
      if (this.#byte(start + at) !== word.charCodeAt(at)) return failed;
    }
    return start + word.length;
  }
}
