import { invalidQuery, memoryExceeded, SqlError, type SqlErrorKind } from "../sql-error.ts";

/** The first pattern that DuckDB's message matches decides. */
const kinds: readonly (readonly [RegExp, SqlErrorKind])[] = [
  [/^(?:Parser|Syntax)/, "syntax"],
  [/^Catalog Error: (?:Table|Schema) with name|^Binder Error: Referenced table/, "unknownTable"],
  [/^Catalog Error: [\w ]*Function with name|^Binder Error: No function match/, "unknownFunction"],
  [/^Binder Error: .*(?:Referenced column|does not have a column named)/, "unknownColumn"],
  [/^Binder Error: Ambiguous reference/, "ambiguousColumn"],
  [/^Binder Error: .*(?:GROUP BY clause|cannot contain aggregates)/, "grouping"],
  [/^(?:Binder|Catalog|Mismatch Type)/, "binding"],
  [/^[\w ]+ Error: (?:Division|Modulo) by zero/i, "divisionByZero"],
  [/^Out of Range|^Conversion Error: .*out of range for the destination/, "outOfRange"],
  [/^Conversion/, "conversion"],
  [/^(?:Not implemented|Permission|Missing Extension|Extension Autoloading)/i, "unsupported"],
];

/** DuckDB's error as a SqlError. `hint` goes before an error of binding. */
export function queryError(
  error: unknown,
  { memoryBytesMax, hint = "" }: { readonly memoryBytesMax: number; readonly hint?: string },
): unknown {
  if (error instanceof SqlError || !(error instanceof Error)) return error;
  const message = error.message.replace(/^Failed to [\w ]+: /, "");
  if (/^Out of Memory|^(?:could not|failed to) allocate/i.test(message)) {
    return memoryExceeded(memoryBytesMax);
  }
  const kind = kinds.find(([pattern]) => pattern.test(message))?.[1] ?? "other";
  return invalidQuery(kind, (message.startsWith("Binder") ? hint : "") + message);
}
