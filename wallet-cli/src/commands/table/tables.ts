/** `pyralog table create | alter | drop | list | show`. */
import { bytesFromText, ChainError } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import {
  columnsFromText,
  onNode,
  shown,
  tableMethods,
  type DataNode,
  type DataPlace,
} from "@pyralog/sdk/data";
import { tableFromRows } from "#render";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { isDryRun } from "../data/on-node.ts";
import { findMisfits, misfitsText, type Misfits } from "./check.ts";
import { proposeColumns, showProposal } from "./infer.ts";
import {
  describeTables,
  needs,
  onlyTable,
  sayNotices,
  stateText,
  tableJson,
  type Named,
} from "./request.ts";

export interface Creation extends Named {
  readonly prefix: string;
  readonly columns: string;
  readonly infers: boolean;
  readonly isStrict: boolean;
}

export interface Alteration extends Named {
  readonly add: readonly string[];
  readonly change: readonly string[];
  readonly drop: readonly string[];
  readonly isStrict: boolean | undefined;
}

const misfitsShown = 5;

export async function createTable(context: Context, words: Creation): Promise<void> {
  const { name, isStrict } = words;
  if (words.infers === (words.columns !== "")) throw usage("give either the columns or --infer");
  if (words.infers && context.options.dryRun === true) return showProposal(context, words);
  const given = words.infers ? undefined : columnsFromText(words.columns);
  if (isDryRun(context, `create the table ${name}`)) return;
  const send = async (node: DataNode): Promise<etcd.TablesResponse> => {
    const columns = given ?? (await proposeColumns(context, { node, prefix: words.prefix }));
    const prefix = bytesFromText(words.prefix);
    return node.call(tableMethods.create, { name, prefix, columns, isStrict, indexes: [] });
  };
  await define(context, { place: words, verb: "created", send });
}

export async function alterTable(context: Context, words: Alteration): Promise<void> {
  const { name, drop, isStrict } = words;
  const [add, change] = [words.add.flatMap(columnsFromText), words.change.flatMap(columnsFromText)];
  const strictness = isStrict === undefined ? undefined : { isStrict };
  if (add.length + change.length + drop.length === 0 && strictness === undefined) {
    throw usage("give --add, --change, --drop, --strict or --no-strict");
  }
  if (isDryRun(context, `alter the table ${name}`)) return;
  const send = (node: DataNode): Promise<etcd.TablesResponse> =>
    node.call(tableMethods.alter, { name, add, change, drop, strictness });
  await define(context, { place: words, verb: "altered", send });
}

/** Sends a new definition, and for a strict table says which records were there and do not fit. */
async function define(
  context: Context,
  change: {
    readonly place: DataPlace;
    readonly verb: string;
    readonly send: (node: DataNode) => Promise<etcd.TablesResponse>;
  },
): Promise<void> {
  const work = async (node: DataNode): Promise<void> => {
    const response = await change.send(node);
    const table = onlyTable(response);
    sayNotices(context, response.notices);
    const misfits = table.isStrict
      ? await tryCheck(context, { node, name: table.name })
      : undefined;
    const lines = [`${table.name} is ${change.verb}`, "", textFromTable(table)];
    if (misfits !== undefined && misfits.examined > 0) lines.push("", misfitsText(table, misfits));
    const json = {
      table: tableJson(table),
      notices: response.notices,
      ...(misfits && { misfits }),
    };
    context.output.answer({ json, text: lines.join("\n") });
  };
  await onNode(context, { place: change.place, needs: needs.change, work });
}

/** The definition has taken effect, so a failed check does not fail the command. */
function tryCheck(
  context: Context,
  { node, name }: { readonly node: DataNode; readonly name: string },
): Promise<Misfits | undefined> {
  return findMisfits(context, { node, name, listedMax: misfitsShown }).catch((error: unknown) => {
    if (!(error instanceof ChainError)) throw error;
    const remedy = `records that do not fit stay; \`pyralog table check ${name}\` lists them`;
    sayNotices(context, [`the records were not checked (${error.message}); ${remedy}`]);
    return undefined;
  });
}

export async function dropTable(context: Context, words: Named): Promise<void> {
  const { name } = words;
  if (isDryRun(context, `drop the table ${name}`)) return;
  const work = (node: DataNode): Promise<unknown> => node.call(tableMethods.drop, { name });
  await onNode(context, { place: words, needs: needs.change, work });
  context.output.answer({ json: { dropped: name }, text: `${name} is dropped; its records stay` });
}

export async function listTables(context: Context, place: DataPlace): Promise<void> {
  const { tables, notices } = await describeTables(context, { ...place, name: "" });
  sayNotices(context, notices);
  const rows = tables.map(({ name, prefix, columns, isStrict, indexes }) => [
    name,
    shown(prefix),
    String(columns.length),
    isStrict ? "yes" : "no",
    indexes.map(({ column }) => column).join(", "),
  ]);
  const text =
    rows.length === 0
      ? "no tables; `pyralog table create` defines one"
      : tableFromRows(["table", "prefix", "columns", "strict", "indexes"], rows);
  context.output.answer({ json: { tables: tables.map(tableJson), notices }, text });
}

export async function showTable(context: Context, words: Named): Promise<void> {
  const response = await describeTables(context, words);
  const [table, { notices }] = [onlyTable(response), response];
  sayNotices(context, notices);
  context.output.answer({ json: { table: tableJson(table), notices }, text: textFromTable(table) });
}

function textFromTable({ name, prefix, columns, isStrict, indexes }: etcd.Table): string {
  const rows = columns.map((column) => {
    const index = indexes.find((one) => one.column === column.name);
    const type = column.isNotNull ? `${column.type} not null` : column.type;
    return [column.name, type, index === undefined ? "" : stateText(index)];
  });
  const rule = isStrict ? "writes that do not fit are refused" : "fields that do not fit are NULL";
  const head = `${name}: the records under ${shown(prefix)}; ${rule}`;
  return `${head}\n${tableFromRows(["column", "type", "index"], rows)}`;
}
