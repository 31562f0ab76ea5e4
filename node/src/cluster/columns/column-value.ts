/**
 * Converts a JSON field to a column's value. A value is canonical text, which DuckDB and PostgreSQL
 * cast to the type without loss: `true`, `-12`, `12.50`, `1e+21`, `NaN`, `2024-01-31`,
 * `2024-01-31 09:00:00.25`, the same with `+00`, a lowercase UUID, or the JSON as it is stored.
 * A refusal continues the sentence "the field …", and never quotes the value.
 */
import { ok, refused, type Result } from "@pyralog/chain/base";
import { isDate, timestampFromText } from "./calendar.ts";
import type { ColumnType } from "./column-type.ts";
import { fixedFromExact, parseExactNumber } from "./exact-number.ts";

type Converted = Result<string, string>;

const noValue = ok(null);
const stringKinds: ReadonlySet<string> = new Set([
  "text",
  "date",
  "timestamp",
  "timestamptz",
  "uuid",
]);
/** Integers that are canonical, and fit every integer type. */
const smallInteger = /^(?:0|-?[1-9]\d{0,8})$/;
/** Canonical, if it has as many decimal places as its type. */
const plainAmount = /^(?:0|[1-9]\d*)\.\d+$/;
const uuidPattern = /^[\da-f]{8}-[\da-f]{4}-[\da-f]{4}-[\da-f]{4}-[\da-f]{12}$/i;
const bigintDigitsMax = 19;

/**
 * `json` is the field's valid JSON text; undefined if the record lacks it. That and `null` give
 * null. A number may be written as a string, since many programs cannot write a long one otherwise.
 */
export function valueFromJson(
  type: ColumnType,
  json: string | undefined,
): Result<string | null, string> {
  if (json === undefined || json === "null") return noValue;
  if (type.kind === "json") return ok(json);
  if (!json.startsWith('"')) {
    return stringKinds.has(type.kind) ? refused("must be a string") : valueFromText(type, json);
  }
  if (type.kind === "boolean") return refused("must be true or false, without quotes");
  return valueFromText(type, json.includes("\\") ? String(JSON.parse(json)) : json.slice(1, -1));
}

/** The same for text without JSON's quotes, such as a condition's operand. */
export function valueFromText(type: ColumnType, text: string): Converted {
  return type.kind === "decimal" ? decimalFrom(text, type) : converters[type.kind](text);
}

const converters: Record<Exclude<ColumnType["kind"], "decimal">, (text: string) => Converted> = {
  json: ok,
  text: (text) =>
    text.includes("\0") || !text.isWellFormed()
      ? refused("must not contain NUL or half of a surrogate pair")
      : ok(text),
  boolean: (text) =>
    text === "true" || text === "false" ? ok(text) : refused("must be true or false"),
  integer: (text) => integerFrom(text, 32),
  bigint: (text) => integerFrom(text, 64),
  double: doubleFrom,
  date: (text) => (isDate(text) ? ok(text) : refused("must be a date, such as 2024-01-31")),
  timestamp: (text) => timestampFrom(text, false),
  timestamptz: (text) => timestampFrom(text, true),
  uuid: (text) => (uuidPattern.test(text) ? ok(text.toLowerCase()) : refused("must be a UUID")),
};

function timestampFrom(text: string, isZoned: boolean): Converted {
  const time = timestampFromText(text, isZoned);
  return time === undefined ? refused("must be a time, such as 2024-01-31T09:00:00Z") : ok(time);
}

function integerFrom(text: string, bits: number): Converted {
  if (smallInteger.test(text)) return ok(text);
  const number = parseExactNumber(text);
  if (number === undefined || number.digits.length > number.exponent) {
    return refused("must be an integer");
  }
  const fixed = number.exponent > bigintDigitsMax ? undefined : fixedFromExact(number, 0);
  const fits = fixed !== undefined && BigInt.asIntN(bits, BigInt(fixed)) === BigInt(fixed);
  return fits ? ok(fixed) : refused(`must be an integer of at most ${bits} bits`);
}

/** Never rounds: the record would keep digits that the column hides. */
function decimalFrom(
  text: string,
  { precision, scale }: { readonly precision: number; readonly scale: number },
): Converted {
  const isFull = text.length <= precision + 1 && text[text.length - scale - 1] === ".";
  if (isFull && plainAmount.test(text)) return ok(text);
  const number = parseExactNumber(text);
  if (number === undefined) return refused("must be a number");
  if (number.digits.length - number.exponent > scale) {
    return refused(`must have at most ${scale} decimal places`);
  }
  if (number.exponent > precision - scale) {
    return refused(`must have at most ${precision - scale} digits before the point`);
  }
  return ok(fixedFromExact(number, scale));
}

function doubleFrom(text: string): Converted {
  if (text === "NaN" || text === "Infinity" || text === "-Infinity") return ok(text);
  const number = parseExactNumber(text);
  if (number === undefined) return refused("must be a number");
  const value = Number(text);
  if (!Number.isFinite(value) || (value === 0 && number.digits !== "")) {
    return refused("must be within the range of a double");
  }
  return ok(Object.is(value, -0) ? "-0" : String(value));
}
