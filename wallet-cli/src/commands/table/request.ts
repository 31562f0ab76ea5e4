/** What the commands for tables and indexes share. */
import type { etcd } from "@pyralog/chain/codec";
import type { JsonObject } from "@pyralog/chain/types";
import { bytesJson, onNode, tableMethods, type DataPlace } from "@pyralog/sdk/data";
import { plain } from "@pyralog/sdk/text";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";

export type Named = DataPlace & { readonly name: string };

export const needs = {
  read: "read on the table's whole prefix",
  change: "readwrite on the table's whole prefix",
} as const;

/** An empty name stands for all tables. */
export function describeTables(context: Context, words: Named): Promise<etcd.TablesResponse> {
  return onNode(context, {
    place: words,
    needs: needs.read,
    work: (node) => node.call(tableMethods.list, { name: words.name }),
  });
}

export function onlyTable({ tables }: etcd.TablesResponse): etcd.Table {
  const [table, ...others] = tables;
  if (table === undefined || others.length > 0) throw usage("name one table");
  return table;
}

export function sayNotices({ output }: Context, notices: readonly string[]): void {
  for (const notice of notices) output.say(`warning: ${plain(notice)}`);
}

export function tableJson({ name, prefix, columns, isStrict, indexes }: etcd.Table): JsonObject {
  return {
    name,
    ...bytesJson("prefix", prefix),
    columns: columns.map((column) => ({ ...column })),
    isStrict,
    indexes: indexes.map((index) => ({ ...index })),
  };
}

export function stateText({ state, keysDone, keysTotal }: etcd.TableIndex): string {
  if (state !== "building") return state;
  return `building (${keysTotal === 0 ? 0 : Math.floor((100 * keysDone) / keysTotal)} %)`;
}
