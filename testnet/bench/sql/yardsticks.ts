/** The same work in DuckDB alone, and in a real PostgreSQL. */
import { existsSync } from "node:fs";
import { DuckDBInstance } from "@duckdb/node-api";
import { tool } from "../../test/judge/kubernetes/programs.ts";
import { startOriginal } from "../../test/judge/postgres/original.ts";
import { median } from "../measure.ts";
import type { Row } from "./orders.ts";

/**
 * For each list of queries, the median time that psql sees over a local socket. Empty if PostgreSQL
 * is not installed.
 */
export async function inPostgres(
  rows: readonly Row[],
  lists: readonly (readonly string[])[],
): Promise<readonly number[]> {
  if (!existsSync(tool("postgres"))) return [];
  const { psql, stop } = await startOriginal();
  try {
    await psql(`create table loaded (key text, value json);
copy loaded from stdin;
${rows.map((row) => row.join("\t")).join("\n")}
\\.
create table orders as
  select key, value->>'customer' customer, (value->>'total')::decimal(18,2) total,
    value->>'invoice' invoice from loaded;
alter table orders add primary key (key);
create index on orders (invoice);
vacuum analyze orders;`);
    const medians: number[] = [];
    for (const queries of lists) {
      const output = await psql(`\\timing on\n${queries.join(";\n")};`);
      medians.push(median([...output.matchAll(/^Time: ([\d.]+)/gm)].map(([, ms]) => Number(ms))));
    }
    return medians;
  } finally {
    await stop();
  }
}

/** Runs DuckDB with default settings, rows in memory and types known in advance. */
export async function inDuckDb(rows: readonly Row[]): Promise<readonly string[]> {
  const instance = await DuckDBInstance.create(":memory:");
  const connection = await instance.connect();
  await connection.run(
    "create table t (key varchar, value varchar, created bigint, modified bigint)",
  );
  const appender = await connection.createAppender("t");
  for (const [key, value] of rows) {
    appender.appendVarchar(key);
    appender.appendVarchar(value);
    appender.appendBigInt(2n);
    appender.appendBigInt(2n);
    appender.endRow();
  }
  appender.closeSync();
  const result = await connection.runAndReadAll(
    `select value->>'customer', sum((value->>'total')::decimal(18,2)) from t group by 1 order by 1`,
  );
  connection.closeSync();
  instance.closeSync();
  return result.getRowsJson().map((row) => JSON.stringify(row));
}
