import { tableLimits } from "./limits.ts";

const plainKinds = [
  "text",
  "boolean",
  "integer",
  "bigint",
  "double",
  "date",
  "timestamp",
  "timestamptz",
  "uuid",
  "json",
] as const;
type PlainKind = (typeof plainKinds)[number];

/** `name` is the canonical spelling, which DuckDB accepts too. */
export type ColumnType =
  | { readonly kind: PlainKind; readonly name: string }
  | {
      readonly kind: "decimal";
      readonly name: string;
      readonly precision: number;
      readonly scale: number;
    };

export const columnTypeNames: readonly string[] = [...plainKinds, "decimal(digits,scale)"];

const aliases = new Map<string, PlainKind>([
  ...plainKinds.map((kind) => [kind, kind] as const),
  ["varchar", "text"],
  ["character varying", "text"],
  ["string", "text"],
  ["bool", "boolean"],
  ["int", "integer"],
  ["int4", "integer"],
  ["int8", "bigint"],
  ["double precision", "double"],
  ["float", "double"],
  ["float8", "double"],
  ["timestamp without time zone", "timestamp"],
  ["timestamp with time zone", "timestamptz"],
  ["jsonb", "json"],
]);

const decimalPattern = /^(?:decimal|numeric) ?\( ?(\d{1,2}) ?(?:, ?(\d{1,2}) ?)?\)$/;

/** Takes PostgreSQL's usual aliases, in any case. Returns undefined for an unknown type. */
export function parseColumnType(text: string): ColumnType | undefined {
  const words = text.trim().replaceAll(/\s+/g, " ").toLowerCase();
  const kind = aliases.get(words);
  if (kind !== undefined) return { kind, name: kind };
  const [, digits = "0", places = "0"] = decimalPattern.exec(words) ?? [];
  const [precision, scale] = [Number(digits), Number(places)];
  if (precision < 1 || precision > tableLimits.decimalDigitsMax || scale > precision) {
    return undefined;
  }
  return { kind: "decimal", name: `decimal(${precision},${scale})`, precision, scale };
}
