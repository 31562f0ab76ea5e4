/** Finds the tables and prefixes of a query, and loads the records that it needs of each. */
import { latin1FromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import type { KeyRange } from "#cluster/mvcc";
import { rangeOfPrefix } from "#cluster/replicas";
import type { Parameter } from "../messages.ts";
import type { Engine, Workspace } from "./engine.ts";
import { NamedTable } from "./named-table.ts";
import { everything } from "../key-ranges.ts";
import { planRead, type ReadPlan } from "./narrowing/read-plan.ts";
import { PrefixTable } from "./prefix-table.ts";
import { isWhole, readRecords } from "./reading/read-records.ts";
import type { Relation } from "./reading/relation.ts";
import type { Store } from "./reading/store.ts";
import { summarize } from "./reading/summarize.ts";
import type { Statement } from "./statement.ts";
import { folded } from "./syntax-tree.ts";
import type { TableUse } from "./table-uses.ts";

export interface Loading {
  readonly engine: Engine;
  readonly workspace: Workspace;
  readonly store: Store;
  readonly query: string;
  readonly statement: Statement;
  readonly parameters: readonly Parameter[];
  /** Whether only the columns are wanted. */
  readonly isDescribed: boolean;
}

/** A row of EXPLAIN. */
export interface Report {
  readonly table: string;
  readonly read: string;
  readonly records: number;
  readonly fields: string;
}

type Used = ReadonlyMap<Relation, readonly TableUse[]>;

/** Also declares the user's other tables, if the query may look at the catalog. */
export async function relationsOf(loading: Omit<Loading, "parameters">): Promise<Used> {
  const { workspace, query, statement } = loading;
  const { connection } = workspace;
  const ofKind = (kind: TableUse["kind"]): Map<string, TableUse[]> =>
    Map.groupBy(
      statement.uses.filter((use) => use.kind === kind && !use.isCatalog),
      ({ name }) => name,
    );
  const named = ofKind("table");
  const used = new Map<Relation, readonly TableUse[]>();
  for (const table of await tablesOf([...named.keys()], loading)) {
    const uses = named.get(folded(table.name));
    if (uses === undefined) await connection.run(NamedTable.declaration(table));
    else used.set(new NamedTable({ connection, table, needed: statement.needed }), uses);
  }
  for (const [prefix, uses] of ofKind("records")) {
    used.set(new PrefixTable({ connection, prefix, query, statement }), uses);
  }
  return used;
}

async function tablesOf(
  names: readonly string[],
  { store, statement }: Pick<Loading, "store" | "statement">,
): Promise<readonly etcd.Table[]> {
  const wantsAll = statement.showsCatalog || statement.uses.some(({ isCatalog }) => isCatalog);
  if (!wantsAll && names.length === 0) return [];
  return (await store({ kind: "tables", names, wantsAll })).tables ?? [];
}

export async function load(used: Used, loading: Loading): Promise<readonly Report[]> {
  const { store, isDescribed } = loading;
  const all = [...used.keys()];
  const read = all.filter((relation) => !isDescribed || relation instanceof PrefixTable);
  const reports: Report[] = [];
  await store({ kind: "open", prefixes: read.map(({ prefix }) => prefix) });
  try {
    for (const relation of all) await relation.create();
    const plans = new Map<Relation, ReadPlan>();
    for (const relation of read) plans.set(relation, await planOf(relation, { used, loading }));
    await checkBeforeScan(plans, loading);
    for (const [prefix, [relation, plan]] of [...plans].entries()) {
      reports.push(await loadOne(relation, { store, prefix, plan }));
    }
  } finally {
    for (const relation of all) relation.close();
  }
  if (read.length > 0) await store({ kind: "close" });
  return reports;
}

async function planOf(
  relation: Relation,
  { used, loading }: { readonly used: Used; readonly loading: Loading },
): Promise<ReadPlan> {
  const { engine, workspace, isDescribed } = loading;
  const uses = isDescribed ? [] : (used.get(relation) ?? []);
  const plan = await planRead(uses, { ...loading, indexes: relation.indexes });
  const isRowWise = await engine.areScalar(plan.limit?.functions ?? [], workspace);
  return isRowWise ? plan : { ranges: plan.ranges };
}

/** Refuses a misspelt column before a whole table is read. `records()` has no columns yet. */
async function checkBeforeScan(
  plans: ReadonlyMap<Relation, ReadPlan>,
  { workspace, query }: Loading,
): Promise<void> {
  const scans = [...plans].some(([{ prefix }, plan]) => isWhole(plan, rangeOf(prefix)));
  if (!scans || [...plans.keys()].some((one) => one instanceof PrefixTable)) return;
  (await workspace.connection.prepare(query)).destroySync();
}

async function loadOne(
  relation: Relation,
  { store, prefix, plan }: { readonly store: Store; readonly prefix: number; plan: ReadPlan },
): Promise<Report> {
  const place = { store, prefix, range: rangeOf(relation.prefix) };
  const table = relation.name;
  let [chosen, note] = [plan, ""];
  if (relation instanceof PrefixTable && !isWhole(plan, place.range)) {
    const { whole, records } = await summarize(place);
    if (whole === undefined) chosen = { ranges: [everything] };
    else relation.assume(whole);
    if (records > 0) note = `; ${records} records to infer the columns`;
  }
  const onPage = (page: Uint8Array): void => relation.append(page);
  const read = (await readRecords(chosen, { ...place, table, onPage })) + note;
  return { table, read, records: relation.records, fields: relation.parsedFields };
}

function rangeOf(prefix: Uint8Array): KeyRange {
  return rangeOfPrefix(latin1FromBytes(prefix));
}
