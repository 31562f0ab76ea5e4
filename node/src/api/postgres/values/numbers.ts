/** Integers, floating-point numbers and `numeric`. */
import { int16, int32, int64, type FieldReader } from "../fields.ts";
import { PostgresError } from "../postgres-error.ts";
import { plainText, type Format } from "./format.ts";

export const smallint: Format = {
  fromJson: plainText,
  toBinary: (text) => int16(Number(text)),
  fromBinary: (reader) => String(reader.int16()),
};

export const integer: Format = {
  fromJson: plainText,
  toBinary: (text) => int32(Number(text)),
  fromBinary: (reader) => String(reader.int32()),
};

export const bigint: Format = {
  fromJson: plainText,
  toBinary: (text) => int64(BigInt(text)),
  fromBinary: (reader) => String(reader.int64()),
};

export const real: Format = {
  fromJson: (value) => realText(Number(value)),
  toBinary(text) {
    const bytes = Buffer.allocUnsafe(4);
    bytes.writeFloatBE(Number(text));
    return bytes;
  },
  fromBinary: (reader) => realText(reader.bytes(4).readFloatBE()),
};

export const double: Format = {
  fromJson: (value) => floatText(Number(value), 15),
  toBinary(text) {
    const bytes = Buffer.allocUnsafe(8);
    bytes.writeDoubleBE(Number(text));
    return bytes;
  },
  fromBinary: (reader) => floatText(reader.bytes(8).readDoubleBE(), 15),
};

export const numeric: Format = {
  fromJson: plainText,
  toBinary: numericToBinary,
  fromBinary: numericFromBinary,
};

/** The fewest digits that give the same 32-bit number. */
function realText(number: number): string {
  const isExact = (near: number): boolean => Math.fround(near) === number;
  const candidates = Array.from({ length: 9 }, (_, index) => Number(number.toPrecision(index + 1)));
  return floatText(number === 0 ? number : (candidates.find(isExact) ?? number), 6);
}

/** As C's `%g`: with an exponent below 10^-4, and from 10^`digits` on. */
function floatText(number: number, digits: number): string {
  if (Object.is(number, -0)) return "-0";
  const [mantissa, exponent = "+0"] = number.toExponential().split("e");
  if (Number(exponent) >= -4 && Number(exponent) < digits) return String(number);
  return `${mantissa}e${exponent[0]}${exponent.slice(1).padStart(2, "0")}`;
}

const negative = 0x40_00;
const specials: ReadonlyMap<number, string> = new Map([
  [0xc0_00, "NaN"],
  [0xd0_00, "Infinity"],
  [0xf0_00, "-Infinity"],
]);
/** For a parameter, on each side of the point. A few bytes could otherwise ask for 131,072. */
const digitsMax = 400;

/** Digits in base 10,000, after their count, the first one's weight, the sign and the scale. */
function numericToBinary(text: string): Uint8Array {
  const [whole = "", fraction = ""] = text.replace("-", "").split(".");
  const wholeGroups = Math.ceil(whole.length / 4);
  const padded = whole.padStart(4 * wholeGroups, "0") + fraction;
  const groups = (padded.match(/.{1,4}/g) ?? []).map((group) => Number(group.padEnd(4, "0")));
  const first = groups.findIndex((group) => group !== 0);
  const digits = groups.slice(first, groups.findLastIndex((group) => group !== 0) + 1);
  const weight = first < 0 ? 0 : wholeGroups - 1 - first;
  if (weight > 0x7f_ff) throw overflow();
  const sign = first >= 0 && text.startsWith("-") ? negative : 0;
  return Buffer.concat([digits.length, weight, sign, fraction.length, ...digits].map(int16));
}

function numericFromBinary(reader: FieldReader): string {
  const [count, weight] = [reader.int16(), reader.int16()];
  const [sign, scale] = [reader.int16() & 0xff_ff, reader.int16()];
  if (count < 0 || scale < 0) throw reader.malformed();
  const digits = Array.from({ length: count }, () => reader.int16());
  const special = specials.get(sign);
  if (special !== undefined) return special;
  if ((sign & ~negative) !== 0 || digits.some((digit) => digit < 0 || digit > 9999)) {
    throw reader.malformed();
  }
  if (4 * weight > digitsMax || scale > digitsMax) throw overflow();
  const groups = (from: number, length: number): string =>
    Array.from({ length }, (_, index) => String(digits[from + index] ?? 0).padStart(4, "0")).join(
      "",
    );
  const whole = BigInt(groups(0, Math.max(0, weight + 1)));
  const fraction = groups(weight + 1, Math.ceil(scale / 4)).slice(0, scale);
  return `${sign === negative ? "-" : ""}${whole}${scale === 0 ? "" : "."}${fraction}`;
}

function overflow(): PostgresError {
  return new PostgresError("numericValueOutOfRange", "value overflows numeric format");
}
