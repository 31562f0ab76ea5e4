/**
 * Lookups among few and many records, a full aggregate, and the cost of an index to a put.
 * `--records=N` sets the larger number, and `--released=FOLDER` also runs the aggregate on the
 * release that is installed there. Sketch: a lookup is five messages to a warm process and five
 * small statements in DuckDB. A scan copies each record once into a pipe, and the query's process
 * parses its JSON meanwhile. An index adds one parse and one tree insertion to a put.
 */
import { deepStrictEqual, equal } from "node:assert";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import {
  awaitIndex,
  columnsFromText,
  dataMethods,
  tableMethods,
  type DataNode,
} from "@pyralog/sdk/data";
import { Session } from "#processes";
import { median, summaryOf, type Figure } from "./measure.ts";
import {
  columns,
  ingest,
  invoiceOf,
  keyOf,
  rowOf,
  rowsAt,
  startNode,
  timed,
  type Row,
  type Running,
} from "./sql/orders.ts";
import { inDuckDb, inPostgres } from "./sql/yardsticks.ts";

type Report = (figure: Figure) => void;

interface Table {
  readonly name: string;
  readonly prefix: string;
  readonly rows: readonly Row[];
}

const flag = (name: string): string | undefined =>
  process.argv.find((word) => word.startsWith(`--${name}=`))?.slice(name.length + 3);
const [fewRecords, manyRecords] = [10_000, Number(flag("records") ?? 1_000_000)];
const [lookupRounds, rounds, writers] = [200, 5, 64];
const putsPerRound = Math.min(10_000, manyRecords / 10);

export async function run(report: Report): Promise<void> {
  const own = await startNode(Session, 36_656);
  const started = [own];
  try {
    const { node } = own;
    const few = await createTable(node, { name: "few", count: fewRecords });
    const many = await createTable(node, { name: "many", count: manyRecords });
    await measureLookups(node, { few, many, report });
    const folder = flag("released");
    if (folder !== undefined) started.push(await startReleased(folder));
    await measureAggregates(node, { table: many, released: started[1]?.node, report });
    await measurePuts(node, { table: many, report });
  } finally {
    for (const running of started) await running.stop();
  }
}

async function startReleased(folder: string): Promise<Running> {
  const entry = pathToFileURL(resolve(folder, "testnet/src/processes/index.ts"));
  const released: { readonly Session: typeof Session } = await import(entry.href);
  return startNode(released.Session, 37_656);
}

async function createTable(
  node: DataNode,
  { name, count }: { readonly name: string; readonly count: number },
): Promise<Table> {
  const prefix = `/${name}/`;
  const rows = Array.from({ length: count }, (_, index) => rowOf(prefix, index));
  await ingest(node, rows);
  const definition = { name, prefix: bytesFromText(prefix), columns: columnsFromText(columns) };
  await node.call(tableMethods.create, { ...etcd.tableWire.empty(), ...definition });
  await node.call(tableMethods.createIndex, { table: name, column: "invoice" });
  await awaitIndex(() => node.call(tableMethods.list, { name }), { column: "invoice" });
  return { name, prefix, rows };
}

/** Spreads the rounds over the table. */
function pick({ rows }: Table, round: number): number {
  return (round * 7919 * 131) % rows.length;
}

async function measureLookups(
  node: DataNode,
  { few, many, report }: { readonly few: Table; readonly many: Table; readonly report: Report },
): Promise<void> {
  const byKey = (table: Table, round: number): string => keyOf(table.prefix, pick(table, round));
  const byInvoice = (table: Table, round: number): string => invoiceOf(pick(table, round));
  const kinds = [
    { kind: "key", column: "key", valueOf: byKey, from: ({ name }: Table) => name },
    { kind: "index", column: "invoice", valueOf: byInvoice, from: ({ name }: Table) => name },
    {
      kind: "key in records()",
      column: "key",
      valueOf: byKey,
      from: ({ prefix }: Table) => `records('${prefix}')`,
    },
  ];
  const lists = kinds.map(({ column, valueOf }) =>
    Array.from(
      { length: lookupRounds },
      (_, round) => `select * from orders where ${column} = '${valueOf(many, round)}'`,
    ),
  );
  const theirs = await inPostgres(many.rows, lists);
  for (const [at, { kind, column, valueOf, from }] of kinds.entries()) {
    const times = new Map([few, many].map((table): [Table, number[]] => [table, []]));
    for (let round = 0; round < lookupRounds; round++) {
      for (const [table, ownTimes] of times) {
        const query = [`select * from ${from(table)} where ${column} = $1`, valueOf(table, round)];
        const [ms, rows] = await timed(() => rowsAt(node, query));
        equal(rows.length, 1);
        ownTimes.push(ms);
      }
    }
    const [fewMs = 0, value = 0] = [...times.values()].map(median);
    const postgres = theirs[at] === undefined ? "not installed" : `${theirs[at]} ms`;
    const figure = `lookup by ${kind} among ${manyRecords}`;
    const first = `the first: ${Math.round(times.get(many)?.[0] ?? 0)} ms`;
    report({ figure, value, unit: "ms", compared: `goal ≤ 20; PostgreSQL: ${postgres}; ${first}` });
    const unit = `× its time among ${fewRecords}`;
    report({ figure: `lookup by ${kind}`, value: value / fewMs, unit, compared: "goal ≤ 2" });
  }
}

/** The contenders alternate, so that they meet the same load. */
async function measureAggregates(
  node: DataNode,
  given: { table: Table; released: DataNode | undefined; report: Report },
): Promise<void> {
  const { table, released, report } = given;
  const records = `records('${table.prefix}')`;
  const ours = { "a table": over(node, table.name), "records()": over(node, records) };
  const others = [
    { name: "DuckDB's own load and query", goal: 2, work: () => inDuckDb(table.rows) },
  ];
  if (released !== undefined) {
    await ingest(released, table.rows);
    others.push({ name: "the released records()", goal: 1, work: over(released, records) });
  }
  const works = [...Object.values(ours), ...others.map(({ work }) => work)];
  const times = works.map((): number[] => []);
  let expected: readonly string[] | undefined;
  for (let round = 0; round < rounds; round++) {
    for (const [at, work] of works.entries()) {
      const [ms, rows] = await timed(work);
      deepStrictEqual(rows, (expected ??= rows));
      times[at]?.push(ms);
    }
  }
  const medians = times.map(median);
  for (const [at, source] of Object.keys(ours).entries()) {
    const [figure, value] = [`aggregate of ${source}, ${manyRecords} records`, medians[at] ?? 0];
    report({ figure, value, unit: "ms" });
    for (const [other, { name, goal }] of others.entries()) {
      const ratio = value / (medians[2 + other] ?? 0);
      report({ figure, value: ratio, unit: `× ${name}`, compared: `goal ≤ ${goal}` });
    }
  }
}

function over(node: DataNode, from: string): () => Promise<readonly string[]> {
  return () => rowsAt(node, [`select customer, sum(total) from ${from} group by 1 order by 1`]);
}

async function measurePuts(
  node: DataNode,
  { table, report }: { readonly table: Table; readonly report: Report },
): Promise<void> {
  const putAll = async (prefix: string, round: number): Promise<void> => {
    const first = manyRecords + round * putsPerRound;
    const writer = async (_: unknown, offset: number): Promise<void> => {
      for (let at = offset; at < putsPerRound; at += writers) {
        const [key, value] = rowOf(prefix, first + at);
        const record = { key: bytesFromText(key), value: bytesFromText(value) };
        await node.call(dataMethods.put, { ...etcd.putRequestWire.empty(), ...record });
      }
    };
    await Promise.all(Array.from({ length: writers }, writer));
  };
  const ratios: number[] = [];
  // The first round warms the node up.
  for (let round = 0; round <= rounds; round++) {
    const [plainMs] = await timed(() => putAll("/plain/", round));
    const [indexedMs] = await timed(() => putAll(table.prefix, round));
    if (round > 0) ratios.push(indexedMs / plainMs);
  }
  const figure = `puts under one index of ${manyRecords} records`;
  report({ figure, unit: "× the time without", ...summaryOf(ratios, "goal ≤ 1.5") });
}
