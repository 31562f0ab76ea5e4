/** Converts a result chunk by chunk, and stops at the limit on its size. */
import type * as DuckDb from "@duckdb/node-api";
import { etcd } from "@pyralog/chain/codec";
import { SqlError } from "../sql-error.ts";

/** A row's tag and length. */
const framingBytes = 4;

/** An encoded SqlResponse without revisions. @throws SqlError, and DuckDB's errors */
export async function encodeResult(
  result: DuckDb.DuckDBResult,
  { duckDb, bytesMax }: { readonly duckDb: typeof DuckDb; readonly bytesMax: number },
): Promise<Uint8Array> {
  const columns = result.columnNames().map((name, index) => {
    const type = result.columnType(index);
    return { name, type: type.alias ?? type.toString() };
  });
  const rows: string[] = [];
  let bytes = 0;
  for await (const chunk of result) {
    for (let index = 0; index < chunk.rowCount; index++) {
      const row = JSON.stringify(chunk.convertRowValues(index, duckDb.JsonDuckDBValueConverter));
      bytes += Buffer.byteLength(row) + framingBytes;
      if (bytes > bytesMax) throw tooLarge(bytesMax);
      rows.push(row);
    }
  }
  return etcd.sqlResponseWire.encode({ columns, rows, revisions: [] });
}

function tooLarge(bytesMax: number): SqlError {
  return new SqlError(
    "SQL_RESULT_TOO_LARGE",
    `it is over ${bytesMax / 2 ** 20} MiB; add a LIMIT, select fewer columns, or raise ` +
      "max_result_mib under [sql] in config.toml",
  );
}
