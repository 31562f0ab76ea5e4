/** `pyralog-network/amounts`: exact amounts, as bigints of apyr (10^18 apyr are one PYR). */
import { amountFromText, assertAmount, displayFromAmount, pyr } from "#text";

export { assertAmount, pyr };

/**
 * From `1.5pyr` or `1500000000000000000apyr`. A number without its unit is refused.
 * @throws Error with the code `AMOUNT_INVALID` or `DENOM_UNKNOWN`
 */
export function parseAmount(text: string): bigint {
  return amountFromText(text, [pyr]).amount;
}

/**
 * As `1.5pyr`, which `parseAmount` reads back. @throws Error with the code `AMOUNT_INVALID` unless
 * given a non-negative bigint
 */
export function formatAmount(apyr: bigint): string {
  assertAmount(apyr);
  return displayFromAmount({ denom: pyr.base, amount: apyr }, [pyr])
    .replaceAll(/[, ]/g, "")
    .toLowerCase();
}
