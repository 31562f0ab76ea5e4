/**
 * The column type for the numbers of one field. Amounts stay exact, as DECIMAL. What programs print
 * for doubles becomes DOUBLE: as a DECIMAL, its long fractions would leave no room for arithmetic.
 */
import type { Span } from "#cluster/columns";

const decimalDigitsMax = 38;
const int64Digits = 19;
/** A double preserves any number of this many digits, and is printed with at most two more. */
const [doubleDigitsKept, doubleDigitsMax] = [15, 17];
/** A fraction up to this length is taken for an amount, whatever its other digits. */
const amountScaleMax = 8;
const precisionMax = 100;

export class NumberType {
  #integerDigits = 0;
  #scale = 0;
  #isInteger = true;
  #isInt64 = true;
  #hasNonFinite = false;
  #hasPrintedDouble = false;
  /** As many digits as a double, and more than two decimals: typical of a large double. */
  #hasFullFraction = false;
  /** Trailing zeros in a long fraction, which only a fixed-point format has. */
  #hasPadding = false;
  #isBeyondPrecision = false;
  #isBeyondRange = false;

  /** With `prefersDouble`, long fractions are DOUBLE if that keeps their digits. */
  name(prefersDouble: boolean): string {
    const fits = !this.#hasNonFinite && this.#integerDigits + this.#scale <= decimalDigitsMax;
    if (this.#isInteger) return this.#isInt64 ? "BIGINT" : fits ? "HUGEINT" : "BIGNUM";
    if (!fits) return this.#isBeyondRange ? "VARCHAR" : "DOUBLE";
    return this.#isDouble(prefersDouble) ? "DOUBLE" : `DECIMAL(${decimalDigitsMax},${this.#scale})`;
  }

  /** Whether a DOUBLE would lose digits of any number seen. */
  get isRoundedAsDouble(): boolean {
    return this.#isBeyondPrecision;
  }

  get isInteger(): boolean {
    return this.#isInteger;
  }

  /** What was seen, such that the maximum of two summaries is that of both sets of numbers. */
  get summary(): readonly number[] {
    const sizes = [this.#integerDigits, this.#scale].map((size) => Math.min(size, 2 ** 30));
    const flags = [
      !this.#isInteger,
      !this.#isInt64,
      this.#hasNonFinite,
      this.#hasPrintedDouble,
      this.#hasFullFraction,
      this.#hasPadding,
      this.#isBeyondPrecision,
      this.#isBeyondRange,
    ];
    return [...sizes, ...flags.map(Number)];
  }

  absorb([integerDigits = 0, scale = 0, ...flags]: readonly number[]): void {
    this.#integerDigits = Math.max(this.#integerDigits, integerDigits);
    this.#scale = Math.max(this.#scale, scale);
    this.#isInteger &&= flags[0] === 0;
    this.#isInt64 &&= flags[1] === 0;
    this.#hasNonFinite ||= flags[2] === 1;
    this.#hasPrintedDouble ||= flags[3] === 1;
    this.#hasFullFraction ||= flags[4] === 1;
    this.#hasPadding ||= flags[5] === 1;
    this.#isBeyondPrecision ||= flags[6] === 1;
    this.#isBeyondRange ||= flags[7] === 1;
  }

  /** Takes a JSON number, `NaN` or an infinity. */
  observe(bytes: Buffer, { start, end }: Span): void {
    const first = bytes[start] === 0x2d ? start + 1 : start;
    const point = digitsEnd(bytes, { start: first, end });
    const last =
      point < end && bytes[point] === 0x2e ? digitsEnd(bytes, { start: point + 1, end }) : point;
    this.#isInteger &&= point === end;
    this.#hasNonFinite ||= last === first;
    if (last === first) return;
    const exponent = last < end ? Number(bytes.toString("latin1", last + 1, end)) : 0;
    const scale = Math.max(0, last - point - 1) - exponent;
    this.#integerDigits = Math.max(this.#integerDigits, point - first + exponent);
    this.#scale = Math.max(this.#scale, scale);
    if (last < end || end - first > doubleDigitsKept) {
      this.#observeLong(bytes.toString("latin1", start, end), scale);
    }
  }

  #isDouble(prefersDouble: boolean): boolean {
    if (this.#isBeyondPrecision) return false;
    if (prefersDouble && (this.#scale > amountScaleMax || this.#hasFullFraction)) return true;
    return this.#hasPrintedDouble && !this.#hasPadding;
  }

  #observeLong(text: string, scale: number): void {
    if (this.#isInteger) this.#isInt64 &&= text.length < int64Digits || isInt64(text);
    this.#isBeyondPrecision ||= !isKeptByDouble(text);
    if (!this.#isInteger || text.length > decimalDigitsMax) this.#observeDigits(text, scale);
  }

  #observeDigits(text: string, scale: number): void {
    const [value, digits] = [Math.abs(Number(text)), digitsOf(text)];
    this.#isBeyondRange ||= value === Infinity || (value === 0 && digits !== "");
    if (/e/i.test(text)) this.#hasPrintedDouble ||= scale > amountScaleMax || value >= 2 ** 53;
    else this.#observeFraction(text, { scale, isFull: digits.length > doubleDigitsKept });
  }

  #observeFraction(text: string, { scale, isFull }: { scale: number; isFull: boolean }): void {
    this.#hasFullFraction ||= isFull && scale > 2;
    if (scale <= amountScaleMax) return;
    if (text.endsWith("0")) this.#hasPadding = true;
    else this.#hasPrintedDouble ||= isFull;
  }
}

function digitsEnd(bytes: Buffer, { start, end }: Span): number {
  let at = start;
  while (at < end && (bytes[at] ?? 0) >= 0x30 && (bytes[at] ?? 0) <= 0x39) at++;
  return at;
}

/** Whether the nearest double can be printed as this JSON number. */
export function isKeptByDouble(text: string): boolean {
  const value = Number(text);
  if (!Number.isFinite(value)) return false;
  const digits = digitsOf(text);
  if (digits === digitsOf(String(value))) return true;
  // Formats such as %.17g and %.18e print more digits than the shortest form has.
  const most = /e/i.test(text) ? precisionMax : text.includes(".") ? doubleDigitsMax : 0;
  return digits.length <= most && digits === digitsOf(value.toPrecision(digits.length));
}

/** The significant digits; empty for zero. */
function digitsOf(text: string): string {
  const exponent = text.search(/e/i);
  let end = exponent < 0 ? text.length : exponent;
  const start = text.search(/[1-9]/);
  if (start < 0 || start >= end) return "";
  while (text[end - 1] === "0" || text[end - 1] === ".") end--;
  return text.slice(start, end).replace(".", "");
}

function isInt64(integer: string): boolean {
  // A value may have a million digits, which BigInt would take long to parse.
  const isShort = integer.length <= int64Digits + 1;
  return isShort && BigInt.asIntN(64, BigInt(integer)) === BigInt(integer);
}
