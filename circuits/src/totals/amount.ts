/** A record's field as a whole number of units. Nothing is rounded, and no float is used. */
import type { Commitment } from "#totals-wires";
import { TotalsError } from "./totals-error.ts";

export type Terms = Pick<Commitment, "field" | "decimals" | "signed">;

const amountBits = 96n;
const decoder = new TextDecoder();
const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const decimal = /^(-?)(\d{1,100})(?:\.(\d{1,100}))?(?:[eE]([+-]?\d{1,3}))?$/;

/** What is added to each amount, so that the circuits sum numbers that are not negative. */
export function offsetOf({ signed }: Pick<Terms, "signed">): bigint {
  return signed ? 2n ** (amountBits - 1n) : 0n;
}

/**
 * Takes a JSON number, or a string that holds one. Returns undefined if the field is absent or
 * null. The messages leave out the value, which may be confidential.
 * @throws TotalsError `AMOUNT_INVALID`
 */
export function amountOf(value: Uint8Array, terms: Terms): bigint | undefined {
  const { field, decimals, signed } = terms;
  const found = fieldOf(value, field);
  if (found === undefined || found === null) return undefined;
  const amount = unitsOf(typeof found === "string" ? found : "", terms);
  if (amount < 0n && !signed) throw invalid(`its "${field}" is negative; allow that with --signed`);
  if ((amount + offsetOf(terms)) >> amountBits === 0n) return amount;
  throw invalid(
    `its "${field}" does not fit in ${amountBits} bits with ${decimals} decimal places`,
  );
}

function unitsOf(text: string, { field, decimals }: Terms): bigint {
  const [, sign, whole, fraction = "", power = "0"] = decimal.exec(text) ?? [];
  if (whole === undefined) throw invalid(`its "${field}" is not a number; correct the record`);
  const shift = BigInt(decimals - fraction.length) + BigInt(power);
  const digits = BigInt(`${sign}${whole}${fraction}`);
  if (shift >= 0n) return digits * 10n ** shift;
  if (digits % 10n ** -shift === 0n) return digits / 10n ** -shift;
  throw invalid(`its "${field}" has more than ${decimals} decimal places; raise --decimals`);
}

export function textFromUnits(units: bigint, decimals: number): string {
  const digits = String(units < 0n ? -units : units).padStart(decimals + 1, "0");
  const text = decimals === 0 ? digits : `${digits.slice(0, -decimals)}.${digits.slice(-decimals)}`;
  return units < 0n ? `-${text}` : text;
}

/** Numbers are quoted first, because `JSON.parse` would round them. */
function fieldOf(value: Uint8Array, field: string): unknown {
  const text = decoder
    .decode(value)
    .replaceAll(stringOrNumber, (token) => (token.startsWith('"') ? token : `"${token}"`));
  let record: unknown;
  try {
    record = JSON.parse(text);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  if (typeof record !== "object" || record === null || Array.isArray(record)) {
    throw invalid("it is not a JSON object; correct it, or choose a prefix without it");
  }
  return Object.getOwnPropertyDescriptor(record, field)?.value;
}

function invalid(message: string): TotalsError {
  return new TotalsError("AMOUNT_INVALID", message);
}
