/**
 * An aggregate over records of about 87 bytes, beside DuckDB loading and aggregating the same rows
 * in this process. Sketch: the node copies each record once into a pipe; the query's process
 * decodes it, scans its JSON for the types, and appends it. Scan and load overlap.
 */
import { deepStrictEqual } from "node:assert";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DuckDBInstance } from "@duckdb/node-api";
import { bytesFromText, defined } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { bulkMethods, DataNode, querySql } from "@pyralog/wallet-cli/client";
import { Session } from "#processes";
import { median, type Figure } from "./measure.ts";

type Row = readonly [key: string, value: string];

const [small, large, rounds, batchRows] = [100_000, 1_000_000, 3, 4_000];

export async function run(report: (figure: Figure) => void): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), "pyralog-bench-"));
  const shape = { mode: "single", clusters: 1, reset: false, genesisPatch: undefined } as const;
  const session = await Session.start({
    ...shape,
    home,
    basePort: 36_656,
    exited: () => undefined,
  });
  await session.ready();
  const node = new DataNode(defined(session.network().clusters[0]?.nodes[0], "it runs").etcd);
  try {
    const times: number[] = [];
    for (const count of [small, large]) {
      const { oursMs, theirsMs } = await measure(node, count);
      const compared = `DuckDB's own load and query: ${Math.round(theirsMs)} ms`;
      report({ figure: `aggregate of ${count} records`, value: oursMs, unit: "ms", compared });
      times.push(oursMs);
      if (count !== large) continue;
      const figure = `aggregate of ${count} records, relative`;
      report({ figure, value: oursMs / theirsMs, unit: "× DuckDB", compared: "goal ≤ 2" });
    }
    const value = (times[1] ?? 0) / (times[0] ?? 0);
    report({ figure: "ten times the records", value, unit: "× the time", compared: "goal ≤ 10" });
  } finally {
    node.close();
    await session.stop();
    rmSync(home, { recursive: true, force: true });
  }
}

/** Measures wall time, since the work spans processes. Pyralog and DuckDB alternate. */
async function measure(
  node: DataNode,
  count: number,
): Promise<{ oursMs: number; theirsMs: number }> {
  const prefix = `/orders-${count}/`;
  const rows = Array.from({ length: count }, (_, index) => rowOf(prefix, index));
  await ingest(node, rows);
  const query = `select customer, sum(total) from records('${prefix}') group by 1 order by 1`;
  const ours: number[] = [];
  const theirs: number[] = [];
  for (let round = 0; round < rounds; round++) {
    const startMs = performance.now();
    const answer = await querySql((method) =>
      node.call(method, { query, revisions: [], parameters: [] }),
    );
    const middleMs = performance.now();
    const expected = await inDuckDb(rows);
    theirs.push(performance.now() - middleMs);
    ours.push(middleMs - startMs);
    deepStrictEqual(answer.rows, expected);
  }
  return { oursMs: median(ours), theirsMs: median(theirs) };
}

function rowOf(prefix: string, index: number): Row {
  const total = `${index % 997}.${String(index % 100).padStart(2, "0")}`;
  const value = `{"customer":"customer-${index % 1000}","total":${total},"items":${index % 7},"paid":true}`;
  return [prefix + String(index).padStart(8, "0"), value];
}

async function ingest(node: DataNode, rows: readonly Row[]): Promise<void> {
  const ids = { kind: etcd.idKind.session, count: 1 };
  const { first: client } = await node.call(bulkMethods.allocateIds, ids);
  for (let at = 0; at < rows.length; at += batchRows) {
    const puts = rows
      .slice(at, at + batchRows)
      .map(([key, value]) => ({ key: bytesFromText(key), value: bytesFromText(value), lease: 0n }));
    await node.call(bulkMethods.ingest, { client, sequence: BigInt(at / batchRows + 1), puts });
  }
}

/** Runs DuckDB with default settings, rows in memory and types known in advance. */
async function inDuckDb(rows: readonly Row[]): Promise<readonly string[]> {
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
