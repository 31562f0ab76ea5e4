/** Converts a result chunk by chunk, and stops at the limit on its size. */
import type * as DuckDb from "@duckdb/node-api";
import { etcd } from "@pyralog/chain/codec";
import { SqlError } from "../sql-error.ts";

interface Parts extends Pick<etcd.SqlResponse, "unreadable" | "warnings"> {
  readonly duckDb: typeof DuckDb;
  readonly bytesMax: number;
  /** Writes a negative zero as the string `-0`; JSON would drop its sign. */
  readonly isExact: boolean;
}

/** A row's tag and length. */
const framingBytes = 4;

/** An encoded SqlResponse without revisions. @throws SqlError, and DuckDB's errors */
export async function encodeResult(
  result: DuckDb.DuckDBResult,
  { duckDb, bytesMax, isExact, unreadable, warnings }: Parts,
): Promise<Uint8Array> {
  const columns = columnsOf(result);
  // The library converts a struct by assignment to a plain object.
  if (columns.some(({ type }) => type.includes('"__proto__" '))) {
    throw new SqlError("SQL_INVALID", "a struct with the field __proto__ needs to_json(…)");
  }
  const converter = converterOf(duckDb, isExact);
  const rows: string[] = [];
  let bytes = 0;
  for await (const chunk of result) {
    for (let index = 0; index < chunk.rowCount; index++) {
      const row = JSON.stringify(chunk.convertRowValues(index, converter));
      bytes += Buffer.byteLength(row) + framingBytes;
      if (bytes > bytesMax) throw tooLarge(bytesMax);
      rows.push(row);
    }
  }
  return etcd.sqlResponseWire.encode({ columns, rows, revisions: [], unreadable, warnings });
}

export function columnsOf(
  result: Pick<DuckDb.DuckDBResult, "columnCount" | "columnName" | "columnType">,
): etcd.SqlResponse["columns"] {
  return Array.from({ length: result.columnCount }, (_, index) => {
    const type = result.columnType(index);
    // The library's name of a list lacks the alias of its values.
    const isJsonList =
      "valueType" in type && type.valueType.alias === "JSON" && String(type) === "VARCHAR[]";
    return {
      name: result.columnName(index),
      type: isJsonList ? "JSON[]" : (type.alias ?? String(type)),
    };
  });
}

/** The library prints the infinities of these three types as the furthest dates. */
function converterOf(
  duckDb: typeof DuckDb,
  isExact: boolean,
): DuckDb.DuckDBValueConverter<DuckDb.Json> {
  const { DuckDBDateValue, DuckDBTimestampSecondsValue, DuckDBTimestampMillisecondsValue } = duckDb;
  return (...[value, type, converter]) => {
    if (isExact && Object.is(value, -0)) return "-0";
    if (value instanceof DuckDBDateValue && !value.isFinite) return infinity(value.days);
    if (value instanceof DuckDBTimestampSecondsValue && !value.isFinite)
      return infinity(value.seconds);
    if (value instanceof DuckDBTimestampMillisecondsValue && !value.isFinite)
      return infinity(value.millis);
    return duckDb.JsonDuckDBValueConverter(value, type, converter);
  };
}

function infinity(sinceEpoch: number | bigint): string {
  return sinceEpoch < 0 ? "-infinity" : "infinity";
}

function tooLarge(bytesMax: number): SqlError {
  return new SqlError(
    "SQL_RESULT_TOO_LARGE",
    `it is over ${bytesMax / 2 ** 20} MiB; add a LIMIT, select fewer columns, or raise ` +
      "max_result_mib under [sql] in config.toml",
  );
}
