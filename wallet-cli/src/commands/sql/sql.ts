/** `pyralog sql`: one query, printed as a table, JSON or CSV. */
import type { etcd } from "@pyralog/chain/codec";
import type { Json } from "@pyralog/chain/types";
import { onNode, querySql, type DataPlace } from "@pyralog/sdk/data";
import { plain } from "@pyralog/sdk/text";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { csvFromResult, tableFromResult } from "./formats.ts";

export interface SqlWords extends DataPlace {
  readonly query: string;
  /** Text that takes the type of its place in the query, like a literal in quotes. */
  readonly parameters: readonly string[];
  readonly revisions: string | undefined;
  readonly format: string | undefined;
}

export async function runSql(context: Context, words: SqlWords): Promise<void> {
  const { output } = context;
  const { query, format = output.json ? "json" : "table" } = words;
  if (!["table", "json", "csv"].includes(format)) throw usage("--format is table, json or csv");
  if (output.json && format !== "json") throw usage(`give --json or --format ${format}, not both`);
  const request = {
    query,
    revisions: words.revisions?.split(",").map(revisionFrom) ?? [],
    parameters: words.parameters.map((value) => ({ value, type: "", isNull: false })),
  };
  const response = await onNode(context, {
    place: words,
    needs: "read on the whole of each table's prefix, and of each in records(…)",
    work: (node) => querySql((method) => node.call(method, request)),
  });
  const result = {
    columns: response.columns.map(({ name }) => name),
    types: response.columns.map(({ type }) => type),
    rows: response.rows.map((row): readonly Json[] => JSON.parse(row)),
    revisions: Object.fromEntries(response.revisions.map((one) => [one.shard, `${one.revision}`])),
    unreadable: response.unreadable.map((one) => ({ ...one, count: Number(one.count) })),
    warnings: response.warnings,
  };
  for (const warning of result.warnings) output.say(`warning: ${plain(warning)}`);
  if (format === "json") return output.answer({ json: result, text: escapedJson(result) });
  const summary = summaryOf(response);
  if (format === "table") {
    return output.answer({ json: result, text: `${tableFromResult(result)}\n(${summary})` });
  }
  output.data(csvFromResult(result));
  output.say(summary);
}

function revisionFrom(text: string): etcd.ShardRevision {
  const [, shard = "", digits] = /^(?:(.+)=)?([1-9]\d{0,17})$/.exec(text.trim()) ?? [];
  if (digits !== undefined) return { shard, revision: BigInt(digits) };
  throw usage("--revision is a revision such as 42, or one for each shard, such as root=42,s1=7");
}

/** Text output would replace the control characters that JSON leaves unescaped. */
function escapedJson(value: Json): string {
  return JSON.stringify(value).replaceAll(
    /[\u007F-\u009F\u202A-\u202E\u2066-\u2069]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

function summaryOf({ rows, revisions }: etcd.SqlResponse): string {
  const count = rows.length === 1 ? "1 row" : `${rows.length} rows`;
  const [first, ...others] = revisions;
  if (first === undefined) return count;
  if (first.shard === "root" && others.length === 0)
    return `${count} at revision ${first.revision}`;
  const named = revisions.map(({ shard, revision }) => `${shard}=${revision}`);
  return `${count} at revisions ${named.join(",")}`;
}
