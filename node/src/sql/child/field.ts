/** One top-level field of a prefix: the kinds of value seen, and the resulting column type. */
import { randomBytes } from "node:crypto";
import type { Span } from "#cluster/columns";
import { NumberType } from "./number-type.ts";
import { hasLongFraction } from "./repair-json.ts";

const seen = { string: 1, number: 2, boolean: 4, nested: 8 } as const;

export class Field {
  readonly name: string;
  /** Its name in the JSON that DuckDB reads, which cannot extract every name. */
  readonly alias: string;
  /** The last record that has the field, and its last position there. */
  record = -1;
  position = 0;
  hasLoneSurrogate = false;
  readonly #spelling: Uint8Array;
  readonly #isNamed: boolean;
  readonly #numbers = new NumberType();
  #kinds = 0;
  #hasLongNestedFraction = false;

  /** `isNamed` if the query may name it. */
  constructor(name: string, parts: { readonly spelling: Uint8Array; readonly isNamed: boolean }) {
    const isSpellable = name !== "" && !name.includes("\0") && name.isWellFormed();
    this.name = name;
    // Drawn after the records were written, so no record contains it.
    this.alias = isSpellable ? name : randomBytes(12).toString("hex");
    this.#spelling = parts.spelling;
    this.#isNamed = parts.isNamed;
  }

  type(prefersDouble: boolean): string {
    if (this.#kinds >= seen.nested) return "JSON";
    if (this.#kinds === seen.boolean) return "BOOLEAN";
    return this.#kinds === seen.number ? this.#numbers.name(prefersDouble) : "VARCHAR";
  }

  /** Whether DuckDB's JSON functions would round one of its numbers. */
  get hasLongFraction(): boolean {
    const { isInteger, isRoundedAsDouble } = this.#numbers;
    return this.#hasLongNestedFraction || (isRoundedAsDouble && !isInteger);
  }

  /** Warnings about how the column differs from the records. */
  caveats(prefersDouble: boolean): readonly string[] {
    const type = this.type(prefersDouble);
    const isText = (this.#kinds & seen.number) !== 0 && (type === "VARCHAR" || type === "JSON");
    const why = this.#kinds === seen.number ? "beyond the range of DOUBLE" : "and other values";
    return [
      isText && `has numbers ${why}, so it is ${type} and sorts as text; cast it to compute`,
      type === "DOUBLE" &&
        this.#numbers.isRoundedAsDouble &&
        "is DOUBLE, which rounds some of its numbers: no exact type holds them all",
      type === "BIGNUM" && "is BIGNUM: +, - and sum are exact, but * and / round to DOUBLE",
      type !== this.type(false) && "is read as DOUBLE, because the query overflows as DECIMAL",
      this.#hasLongNestedFraction &&
        "has fractions that -> and ->> round to DOUBLE; json_transform reads them as DECIMAL",
      this.hasLoneSurrogate && "has text with half of a surrogate pair, which is read as U+FFFD",
    ].filter((caveat) => caveat !== false);
  }

  /** What was seen, for `absorb`. */
  get summary(): readonly number[] {
    const flags = [this.hasLoneSurrogate, this.#hasLongNestedFraction].map(Number);
    return [this.#kinds, ...flags, ...this.#numbers.summary];
  }

  absorb([kinds = 0, surrogate, fraction, ...numbers]: readonly number[]): void {
    this.#kinds |= kinds;
    this.hasLoneSurrogate ||= surrogate === 1;
    this.#hasLongNestedFraction ||= this.#isNamed && fraction === 1;
    this.#numbers.absorb(numbers);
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
    else if (first === 0x7b || first === 0x5b) this.#observeNested(bytes, value);
    else if (first === 0x74 || first === 0x66) this.#kinds |= seen.boolean;
    else if (first !== 0x6e) {
      this.#kinds |= seen.number;
      this.#numbers.observe(bytes, value);
    }
  }

  #observeNested(bytes: Buffer, { start, end }: Span): void {
    this.#kinds |= seen.nested;
    this.#hasLongNestedFraction ||=
      this.#isNamed && hasLongFraction(bytes.toString("latin1", start, end));
  }
}
