/**
 * Infers a column type for each top-level field from all values of a prefix. DuckDB's own inference
 * makes every fraction a DOUBLE, in which 0.1 + 0.2 is not 0.3.
 */
import { sqlLimits } from "../limits.ts";
import { JsonSpans } from "./json-spans.ts";

interface Span {
  readonly start: number;
  readonly end: number;
}

const seen = { string: 1, number: 2, boolean: 4, nested: 8 } as const;
const decimalDigitsMax = 38;
const int64Digits = 19;

export class FieldTypes {
  /** Whether fields were left out for their number. */
  isIncomplete = false;
  readonly #fields = new Map<string, Field>();
  /** By position in the previous value: most values repeat its names. */
  readonly #recent: (Field | undefined)[] = [];
  readonly #json = new JsonSpans();
  readonly #isNamed: (name: string) => boolean;

  /** `isNamed` tells the fields that are kept beyond the limit. */
  constructor(isNamed: (name: string) => boolean) {
    this.#isNamed = isNamed;
  }

  /** In the order of their first appearance. */
  get all(): readonly { readonly name: string; readonly type: string }[] {
    return [...this.#fields].map(([name, field]) => ({ name, type: field.type }));
  }

  /** Returns whether the value is a JSON object. */
  observe(bytes: Buffer, value: Span): boolean {
    if (!this.#json.scan(bytes, value)) return false;
    const { spans, length } = this.#json;
    for (let at = 0; at < length; at += 4) {
      const name = { start: spans[at] ?? 0, end: spans[at + 1] ?? 0 };
      let field = this.#recent[at / 4];
      if (field?.isSpelled(bytes, name) !== true) {
        field = this.#find(bytes, name);
        this.#recent[at / 4] = field;
      }
      field?.observe(bytes, { start: spans[at + 2] ?? 0, end: spans[at + 3] ?? 0 });
    }
    return true;
  }

  #find(bytes: Buffer, { start, end }: Span): Field | undefined {
    const name = String(JSON.parse(bytes.toString("utf8", start, end)));
    const known = this.#fields.get(name);
    // No SQL identifier can spell these.
    if (known !== undefined || name === "" || name.includes("\0")) return known;
    if (this.#fields.size >= sqlLimits.fieldsMax && !this.#isNamed(name)) {
      this.isIncomplete = true;
      return undefined;
    }
    const field = new Field(Uint8Array.from(bytes.subarray(start, end)));
    this.#fields.set(name, field);
    return field;
  }
}

class Field {
  readonly #spelling: Uint8Array;
  #kinds = 0;
  #integerDigits = 0;
  #scale = 0;
  #isInteger = true;
  #isInt64 = true;

  constructor(spelling: Uint8Array) {
    this.#spelling = spelling;
  }

  get type(): string {
    if (this.#kinds >= seen.nested) return "JSON";
    if (this.#kinds === seen.boolean) return "BOOLEAN";
    if (this.#kinds !== seen.number) return "VARCHAR";
    const fits = this.#integerDigits + this.#scale <= decimalDigitsMax;
    if (!this.#isInteger) return fits ? `DECIMAL(${decimalDigitsMax},${this.#scale})` : "DOUBLE";
    return this.#isInt64 ? "BIGINT" : fits ? "HUGEINT" : "VARCHAR";
  }

  isSpelled(bytes: Buffer, { start, end }: Span): boolean {
    const spelling = this.#spelling;
    if (end - start !== spelling.length) return false;
    for (let at = 1; at < spelling.length; at++) {
      if (bytes[start + at] !== spelling[at]) return false;
    }
    return true;
  }

  observe(bytes: Buffer, value: Span): void {
    const first = bytes[value.start];
    if (first === 0x22) this.#kinds |= seen.string;
    else if (first === 0x7b || first === 0x5b) this.#kinds |= seen.nested;
    else if (first === 0x74 || first === 0x66) this.#kinds |= seen.boolean;
    else if (first !== 0x6e) this.#observeNumber(bytes, value);
  }

  #observeNumber(bytes: Buffer, { start, end }: Span): void {
    this.#kinds |= seen.number;
    const first = bytes[start] === 0x2d ? start + 1 : start;
    let point = -1;
    let last = first;
    for (; last < end && (bytes[last] ?? 0) <= 0x39; last++) if (bytes[last] === 0x2e) point = last;
    const exponent = last < end ? Number(bytes.toString("latin1", last + 1, end)) : 0;
    const digits = (point < 0 ? last : point) - first + exponent;
    this.#integerDigits = Math.max(this.#integerDigits, digits);
    this.#scale = Math.max(this.#scale, (point < 0 ? 0 : last - point - 1) - exponent);
    if (point >= 0 || last < end) this.#isInteger = false;
    else if (digits >= int64Digits) this.#observeLong(bytes.toString("latin1", start, end));
  }

  #observeLong(integer: string): void {
    // A value may have a million digits, which BigInt would take long to parse.
    const isShort = integer.length <= int64Digits + 1;
    this.#isInt64 &&= isShort && BigInt.asIntN(64, BigInt(integer)) === BigInt(integer);
  }
}
