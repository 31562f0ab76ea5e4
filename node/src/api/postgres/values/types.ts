/** PostgreSQL's types by OID, and the one that stands for each of DuckDB's. */
import { arrayOf } from "./arrays.ts";
import type { Format } from "./format.ts";
import { bigint, double, integer, numeric, real, smallint } from "./numbers.ts";
import { boolean, bytea, jsonb, text, uuid } from "./strings.ts";
import { date, interval, time, timestamp, timestamptz } from "./times.ts";

export interface Type {
  readonly oid: number;
  readonly size: number;
  /** A parameter's type in DuckDB. */
  readonly duckDb: string;
  readonly format: Format;
}

type Row = readonly [oid: number, arrayOid: number, size: number, format: Format, duckDb: string];

/** Of two rows with one DuckDB type, results use the first. */
const rows: readonly Row[] = [
  [16, 1000, 1, boolean, "BOOLEAN"],
  [17, 1001, -1, bytea, "BLOB"],
  [20, 1016, 8, bigint, "BIGINT"],
  [21, 1005, 2, smallint, "SMALLINT"],
  [23, 1007, 4, integer, "INTEGER"],
  [25, 1009, -1, text, "VARCHAR"],
  [114, 199, -1, text, "JSON"],
  [700, 1021, 4, real, "FLOAT"],
  [701, 1022, 8, double, "DOUBLE"],
  [1082, 1182, 4, date, "DATE"],
  [1083, 1183, 8, time, "TIME"],
  [1114, 1115, 8, timestamp, "TIMESTAMP"],
  [1184, 1185, 8, timestamptz, "TIMESTAMP WITH TIME ZONE"],
  [1186, 1187, 16, interval, "INTERVAL"],
  [1700, 1231, -1, numeric, "DECIMAL"],
  [2950, 2951, 16, uuid, "UUID"],
  // name, char(n), varchar and jsonb
  [19, 1003, 64, text, "VARCHAR"],
  [1042, 1014, -1, text, "VARCHAR"],
  [1043, 1015, -1, text, "VARCHAR"],
  [3802, 3807, -1, jsonb, "JSON"],
];

const types: readonly Type[] = rows.flatMap(([oid, arrayOid, size, format, duckDb]) => [
  { oid, size, duckDb, format },
  { oid: arrayOid, size: -1, duckDb: `${duckDb}[]`, format: arrayOf(format, oid) },
]);
const byOid = new Map(types.map((type) => [type.oid, type]));
const byDuckDb = new Map(types.toReversed().map((type) => [type.duckDb, type]));
const textType: Type = { oid: 25, size: -1, duckDb: "VARCHAR", format: text };

/** Types that PostgreSQL lacks, and the narrowest that holds their values. */
const widened: readonly (readonly [RegExp, string])[] = [
  [/^U?TINYINT$/, "SMALLINT"],
  [/^USMALLINT$/, "INTEGER"],
  [/^UINTEGER$/, "BIGINT"],
  [/^(?:UBIGINT|U?HUGEINT|BIGNUM|DECIMAL\(.*\))$/, "DECIMAL"],
  [/^TIMESTAMP_(?:S|MS|NS)$/, "TIMESTAMP"],
  [/^(?:STRUCT|MAP|UNION)\(|\]$/, "JSON"],
];

export function typeOfOid(oid: number): Type | undefined {
  return byOid.get(oid);
}

/** Structs, maps and nested lists are `json`, and all unknown types `text`. */
export function typeOfDuckDb(name: string): Type {
  const element = name.replace(/\[\d*\]$/, "");
  const wide = widened.find(([pattern]) => pattern.test(element))?.[1] ?? element;
  const scalar = byDuckDb.get(wide) ?? textType;
  const isArray = element !== name && (wide !== "JSON" || element === "JSON");
  return isArray ? (byDuckDb.get(`${scalar.duckDb}[]`) ?? textType) : scalar;
}
