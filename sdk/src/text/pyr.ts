import { ChainError } from "@pyralog/chain/base";
import type { Unit } from "./amount.ts";

export const pyr: Unit = { base: "apyr", display: "pyr", exponent: 18 };

/** Callers in plain JavaScript may pass any type. */
export function assertAmount(apyr: unknown): void {
  if (typeof apyr === "bigint" && apyr >= 0n) return;
  throw new ChainError({
    code: "AMOUNT_INVALID",
    message: 'an amount is a bigint in apyr, not below zero, such as parseAmount("1.5pyr")',
  });
}
