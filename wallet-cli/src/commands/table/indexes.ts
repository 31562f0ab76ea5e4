/** `pyralog index create | list | drop`. */
import type { etcd } from "@pyralog/chain/codec";
import {
  awaitIndex,
  createProgress,
  onNode,
  tableMethods,
  withRetries,
  type Connection,
  type DataNode,
  type DataPlace,
} from "@pyralog/sdk/data";
import { tableFromRows } from "#render";
import type { Context } from "../context.ts";
import { isDryRun } from "../data/on-node.ts";
import { describeTables, needs, onlyTable, sayNotices, stateText, type Named } from "./request.ts";

type IndexWords = DataPlace & { readonly table: string; readonly column: string };

export async function createIndex(
  context: Context,
  words: IndexWords & { readonly waits: boolean },
): Promise<void> {
  const { table, column, waits } = words;
  if (isDryRun(context, `index ${column} of ${table}`)) return;
  const progress = createProgress(context.output, "Indexed");
  const report = ({ keysDone, keysTotal }: etcd.TableIndex): void =>
    progress({ done: keysDone, total: Math.max(1, keysTotal) });
  const work = async (node: DataNode, connection: Connection): Promise<etcd.TablesResponse> => {
    const created = await node.call(tableMethods.createIndex, { table, column });
    const describe = (): Promise<etcd.TablesResponse> =>
      withRetries(connection, () => connection.node.call(tableMethods.list, { name: table }));
    if (!waits) return created;
    return awaitIndex(describe, { column, report }).catch((error: unknown) => {
      context.output.say("The index was created; `pyralog index list` shows its progress.");
      throw error;
    });
  };
  const response = await onNode(context, { place: words, needs: needs.change, work });
  const { notices } = response;
  sayNotices(context, notices);
  const index = onlyTable(response).indexes.find((one) => one.column === column);
  const state = index?.state === "ready" ? "ready" : "being built; see `pyralog index list`";
  context.output.answer({
    json: { index: { table, ...index }, notices },
    text: `the index on ${column} of ${table} is ${state}`,
  });
}

export async function dropIndex(context: Context, words: IndexWords): Promise<void> {
  const { table, column } = words;
  if (isDryRun(context, `drop the index on ${column} of ${table}`)) return;
  const { notices } = await onNode(context, {
    place: words,
    needs: needs.change,
    work: (node) => node.call(tableMethods.dropIndex, { table, column }),
  });
  sayNotices(context, notices);
  const text = `the index on ${column} of ${table} is dropped`;
  context.output.answer({ json: { dropped: { table, column }, notices }, text });
}

export async function listIndexes(context: Context, words: Named): Promise<void> {
  const { tables, notices } = await describeTables(context, words);
  sayNotices(context, notices);
  const indexes = tables.flatMap(({ name, indexes: own }) =>
    own.map((index) => Object.assign({ table: name }, index)),
  );
  const rows = indexes.map((index) => [
    index.table,
    index.column,
    stateText(index),
    index.bytes.toLocaleString("en-US"),
  ]);
  const text =
    rows.length === 0
      ? "no indexes; `pyralog index create` builds one"
      : tableFromRows(["table", "column", "state", "bytes"], rows);
  context.output.answer({ json: { indexes, notices }, text });
}
