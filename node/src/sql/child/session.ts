/** Answers one query: parse it, read what it needs into DuckDB, and execute it. */
import type * as DuckDb from "@duckdb/node-api";
import { etcd } from "@pyralog/chain/codec";
import { sqlLimits } from "../limits.ts";
import type { Answer, Parameter, QueryOrder } from "../messages.ts";
import { invalidQuery } from "../sql-error.ts";
import { describeQuery } from "./describe-query.ts";
import { encodeResult } from "./encode-result.ts";
import type { Engine, Workspace } from "./engine.ts";
import { inferColumns } from "./infer-columns.ts";
import { bindAll, checkedParameters, withListTypes } from "./parameters.ts";
import { PrefixTable } from "./prefix-table.ts";
import { queryError } from "./query-error.ts";
import type { Store } from "./reading/store.ts";
import { load, relationsOf, type Loading, type Report } from "./relations.ts";
import { statementFrom } from "./statement.ts";
import type { Relation } from "./reading/relation.ts";

interface Prepared extends Loading {
  readonly order: QueryOrder;
  readonly relations: readonly Relation[];
}

const decimalOverflow = /(?:Out of Range|Conversion) Error: .*DECIMAL/;
const spaceOrComment = String.raw`(?:\s|--[^\n]*\n|/\*(?:[^*]|\*(?!/))*\*/)`;
const explainPattern = new RegExp(
  String.raw`^${spaceOrComment}*explain\b(${spaceOrComment}+analy[sz]e\b)?`,
  "i",
);
const explainColumns = [
  { name: "table", type: "VARCHAR" },
  { name: "read", type: "VARCHAR" },
  { name: "records", type: "BIGINT" },
  { name: "fields", type: "VARCHAR" },
];

/** @throws SqlError, and what the store throws */
export async function answerQuery(
  order: QueryOrder,
  { engine, store }: { readonly engine: Engine; readonly store: Store },
): Promise<Answer> {
  if (order.mode === "infer") return { bytes: await inferColumns(order.query, store) };
  const workspace = await engine.workspaceFor(order.user);
  const [explain = "", analyze] = explainPattern.exec(order.query) ?? [];
  const query = order.query.slice(explain.length);
  const { memoryBytesMax } = order;
  let hint = "";
  try {
    const parsed = { engine, workspace, store, ...(await parse(query, { order, workspace })) };
    const used = await relationsOf(parsed);
    const relations = [...used.keys()];
    const columns = relations.flatMap((relation) => relation.columns);
    const given = withListTypes(order.parameters, { statement: parsed.statement, columns });
    const loading = { ...parsed, parameters: checkedParameters(given) };
    const reports = await load(used, loading);
    const prepared = { ...loading, order, relations };
    const empty = relations.find((one) => one instanceof PrefixTable && one.isEmpty);
    hint = empty ? `${empty.name} has no records, and so no fields. ` : "";
    if (loading.isDescribed) return await describe(prepared, explain === "" ? undefined : []);
    if (explain === "") return { bytes: await execute(prepared) };
    if (analyze !== undefined) await execute(prepared);
    return await describe(prepared, reports);
  } catch (error) {
    throw queryError(error, { memoryBytesMax, hint });
  }
}

async function parse(
  query: string,
  { order, workspace }: Pick<Prepared, "order" | "workspace">,
): Promise<Pick<Loading, "query" | "statement" | "isDescribed">> {
  const serialize = "select json_serialize_sql($1::varchar)";
  const tree = (await workspace.connection.runAndReadAll(serialize, [query])).value(0, 0);
  const statement = statementFrom(String(tree));
  const isDescribed = order.mode === "describe";
  if (!isDescribed) assertGiven(statement.parameters, order.parameters);
  return { query, statement, isDescribed };
}

function assertGiven(numbers: readonly number[], given: readonly Parameter[]): void {
  const wanted = numbers.reduce((most, number) => Math.max(most, number), 0);
  if (wanted === given.length) return;
  const takes = wanted === 1 ? "1 parameter" : `${wanted} parameters`;
  throw invalidQuery("parameter", `the query takes ${takes}, but got ${given.length}`);
}

/** With reports, the answer of EXPLAIN. */
async function describe(prepared: Prepared, reports?: readonly Report[]): Promise<Answer> {
  for (const relation of prepared.relations) await relation.finish(false);
  const { columns, parameterTypes } = await describeQuery(prepared);
  const rows = (reports ?? []).map((report) =>
    JSON.stringify([report.table, report.read, String(report.records), report.fields]),
  );
  const shown = { columns: reports === undefined ? columns : explainColumns, rows };
  const bytes = etcd.sqlResponseWire.encode({ ...etcd.sqlResponseWire.empty(), ...shown });
  return { bytes, parameterTypes };
}

/** Long fractions may be amounts or doubles, so they stay exact unless the query then fails. */
async function execute(prepared: Prepared): Promise<Uint8Array> {
  try {
    return await executeOnce(prepared, false);
  } catch (error) {
    const isLong = prepared.relations.some(
      (one) => one instanceof PrefixTable && one.hasLongDecimals,
    );
    if (isLong && decimalOverflow.test(String(error))) return executeOnce(prepared, true);
    throw error;
  }
}

async function executeOnce(prepared: Prepared, prefersDouble: boolean): Promise<Uint8Array> {
  const { workspace, order, relations } = prepared;
  const all: string[] = [];
  for (const relation of relations) all.push(...(await relation.finish(prefersDouble)));
  const more = all.splice(sqlLimits.warningsMax).length;
  return encodeResult(await run(workspace, prepared), {
    duckDb: workspace.duckDb,
    bytesMax: order.resultBytesMax,
    isExact: order.mode === "exact",
    unreadable: relations.flatMap(({ unreadable }) => unreadable),
    warnings: more === 0 ? all : [...all, `there are ${more} more warnings`],
  });
}

/** Not `stream`, which silently truncates the result if the query fails. */
async function run(
  workspace: Workspace,
  { query, parameters }: Prepared,
): Promise<DuckDb.DuckDBResult> {
  if (parameters.length === 0) return workspace.connection.run(query);
  const statement = await workspace.connection.prepare(query);
  try {
    await bindAll(statement, { workspace, parameters });
    return await statement.run();
  } finally {
    statement.destroySync();
  }
}
