/** The ranges of text, or of an index's sort keys, in which a comparison can be true. */
import { sortKeyFromLiteral, type ColumnType } from "#cluster/columns";
import type { KeyRange } from "#cluster/mvcc";
import { rangeOfPrefix } from "#cluster/replicas";
import { sqlLimits } from "../../limits.ts";
import type { Workspace } from "../engine.ts";
import type { Comparison } from "./condition.ts";
import type { Constant } from "./constant.ts";
import { bytesOfText, everything } from "../../key-ranges.ts";

export interface IndexedColumn {
  readonly name: string;
  readonly type: ColumnType;
}

/** A double tells apart all numbers of this many digits. */
const doubleDigits = 15;
/** Besides strings. */
const comparable: Readonly<Record<ColumnType["kind"], readonly Constant["family"][]>> = {
  text: [],
  json: [],
  boolean: ["boolean"],
  uuid: ["uuid"],
  integer: ["exact", "float"],
  bigint: ["exact"],
  decimal: ["exact", "float"],
  double: ["exact", "float"],
  date: ["time"],
  timestamp: ["time"],
  timestamptz: ["time"],
};

/** Exact. Undefined if an operand is not text, since DuckDB would then cast the column. */
export function textBounds(comparison: Comparison): readonly KeyRange[] | undefined {
  const operands = operandsOf(comparison);
  const isText = operands.every(
    ({ family, text }) =>
      family === "null" || (family === "string" && text.length <= sqlLimits.boundLengthMax),
  );
  if (!isText) return undefined;
  if (comparison.kind === "prefix") return [rangeOfPrefix(bytesOfText(comparison.prefix.text))];
  return boundsOf(comparison, ({ text }) => bytesOfText(text));
}

/**
 * DuckDB casts the operands to the column's type, so that they mean what they do in the query. A
 * cast that rounds gives a neighbour of the operand, so inclusive bounds lose no row.
 */
export async function indexBounds(
  comparison: Comparison,
  { workspace, index: { type } }: { readonly workspace: Workspace; readonly index: IndexedColumn },
): Promise<readonly KeyRange[] | undefined> {
  const operands = operandsOf(comparison).filter(({ family }) => family !== "null");
  if (operands.some(({ text }) => text.includes("\0"))) return undefined;
  if (type.kind === "text") return textBounds(comparison);
  if (comparison.kind === "prefix" || !areComparable(operands, type)) return undefined;
  const casts = operands.map(({ sql }) => `try_cast(${sql} as ${type.name})::varchar`);
  // If an operand is invalid, the query itself says so.
  const values = await workspace.connection
    .runAndReadAll(`select ${[...casts, "null"].join()}`)
    .catch(() => undefined);
  const keys = new Map<Constant, string>();
  for (const [at, operand] of operands.entries()) {
    const value = values?.value(at, 0);
    const key = typeof value === "string" ? sortKeyFromLiteral(type, value) : undefined;
    if (key?.kind !== "ok") return undefined;
    keys.set(operand, key.value);
  }
  return boundsOf(widened(comparison), (operand) => keys.get(operand) ?? "");
}

/** Whether DuckDB compares in a type that keeps the column's values apart, and in their order. */
function areComparable(operands: readonly Constant[], type: ColumnType): boolean {
  const families = new Set(operands.map(({ family }) => family));
  // Whether a string's offset counts depends on the types of the other operands.
  if (families.has("time") && families.has("string")) return false;
  const isLong = type.kind === "decimal" && type.precision > doubleDigits;
  if (isLong && families.has("float")) return false;
  return [...families].every((one) => one === "string" || comparable[type.kind].includes(one));
}

function operandsOf(comparison: Comparison): readonly Constant[] {
  if (comparison.kind === "prefix") return [comparison.prefix];
  if (comparison.kind === "in") return comparison.constants;
  return [comparison.lower, comparison.upper].flatMap((bound) => (bound ? [bound.constant] : []));
}

type Ordering = Exclude<Comparison, { kind: "prefix" }>;

function widened(comparison: Ordering): Ordering {
  if (comparison.kind === "in") return comparison;
  const { lower, upper } = comparison;
  return {
    ...comparison,
    lower: lower && { ...lower, isInclusive: true },
    upper: upper && { ...upper, isInclusive: true },
  };
}

function boundsOf(comparison: Ordering, keyOf: (operand: Constant) => string): readonly KeyRange[] {
  if (comparison.kind === "in") {
    const keys = new Set(comparison.constants.filter((one) => one.family !== "null").map(keyOf));
    return [...keys].map((key) => ({ from: key, to: `${key}\0` }));
  }
  const { lower, upper } = comparison;
  if (operandsOf(comparison).some(({ family }) => family === "null")) return [];
  const from = lower ? keyOf(lower.constant) + (lower.isInclusive ? "" : "\0") : everything.from;
  const to = upper ? keyOf(upper.constant) + (upper.isInclusive ? "\0" : "") : everything.to;
  return [{ from, to }];
}
