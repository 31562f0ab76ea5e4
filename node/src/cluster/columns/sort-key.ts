/**
 * Sort keys: Latin-1 strings without NUL that compare as their values do in SQL. Text compares by
 * its UTF-8 bytes, and NaN is above every number.
 */
import { bytesFromText, defined, latin1FromBytes, ok, type Result } from "@pyralog/chain/base";
import type { ColumnType } from "./column-type.ts";
import { valueFromText } from "./column-value.ts";
import { parseExactNumber, type ExactNumber } from "./exact-number.ts";

const nonAscii = /[\u0080-\uffff]/;
const nonFinite = new Map([
  ["-Infinity", "A"],
  ["Infinity", "E"],
  ["NaN", "F"],
]);
/** Exponents beyond that of any column's value are clamped, which keeps every comparison. */
const exponentMax = 499;

/** `value` is canonical. A `json` column has no order. */
export function sortKeyFromValue({ kind }: ColumnType, value: string): string {
  if (kind === "text") return nonAscii.test(value) ? latin1FromBytes(bytesFromText(value)) : value;
  if (kind !== "double" && !isExact(kind)) return value;
  // A double's shortest digits sort as the double does.
  return nonFinite.get(value) ?? keyOf(defined(parseExactNumber(value), "the value is a number"));
}

/** For an operand of a comparison, which need not fit the column: an integer may be below 2.5. */
export function sortKeyFromLiteral(type: ColumnType, text: string): Result<string, string> {
  const number = isExact(type.kind) ? parseExactNumber(text) : undefined;
  if (number !== undefined) return ok(keyOf(number));
  const value = valueFromText(type, text);
  return value.kind === "ok" ? ok(sortKeyFromValue(type, value.value)) : value;
}

function isExact(kind: ColumnType["kind"]): boolean {
  return kind === "integer" || kind === "bigint" || kind === "decimal";
}

function keyOf({ isNegative, digits, exponent }: ExactNumber): string {
  if (digits === "") return "C";
  const clamped = Math.max(-exponentMax, Math.min(exponentMax, exponent));
  const key = String(clamped + exponentMax).padStart(3, "0") + digits;
  if (!isNegative) return `D${key}`;
  // The end sorts after all digits, so that -0.1 is above -0.12.
  return `B${key.replaceAll(/\d/g, (digit) => String(9 - Number(digit)))}~`;
}
