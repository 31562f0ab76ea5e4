/** Decides who answers a query: the session itself, the catalog, or the engine with the records. */
import type { Query } from "./effects.ts";
import { isText, tokenize, type Token } from "./tokens.ts";

/** A query that pools and drivers send to test a connection or to learn about it. */
export interface Ping {
  readonly kind: "ping";
  /** An integer, or the name of a function. */
  readonly value: string;
  readonly column: string;
}

const ping = new RegExp(
  String.raw`^select (?:(?<integer>\d{1,9})|(?:pg_catalog \. )?` +
    String.raw`(?<call>version|current_schema|current_database|pg_advisory_unlock_all) \( \)|` +
    "(?<keyword>current_schema|current_catalog|current_user|session_user|user))" +
    String.raw`(?: as (?<alias>\w+))?$`,
);
const pingTokensMax = 8;

const catalogSchemas: ReadonlySet<string> = new Set(["pg_catalog", "information_schema"]);
const catalogFunction = new RegExp(
  String.raw`^(?:pg_(?!typeof$)\w+|has_\w+_privilege|to_reg\w+|(?:col|obj|shobj)_description|` +
    "format_type|version|set_config|current_(?:setting|schemas?|database))$",
);
const catalogKeyword = /^(?:current_(?:user|role|schema|catalog)|session_user)$/;
const catalogType = /^reg(?:class|type|proc|procedure|namespace|role)$/;

export function pingFrom(tokens: readonly Token[]): Ping | undefined {
  if (tokens.length > pingTokensMax) return undefined;
  const isPlain = tokens.every(({ kind }) => ["word", "number", "symbol"].includes(kind));
  const found = isPlain ? ping.exec(tokens.map(({ text }) => text).join(" "))?.groups : undefined;
  if (found === undefined) return undefined;
  const name = found["call"] ?? found["keyword"];
  const value = name ?? String(Number(found["integer"]));
  return { kind: "ping", value, column: found["alias"] ?? name ?? "?column?" };
}

/** Tools write `database.public.table`, but DuckDB knows the database by another name. */
export function withoutDatabase(text: string, database: string): string {
  if (!/public/i.test(text)) return text;
  const [tokens = []] = tokenize(text);
  let [kept, from] = ["", 0];
  for (const [at, { kind, text: name, start }] of tokens.entries()) {
    const schema = tokens[at + 2];
    if (kind === "string" || name !== database || schema?.text !== "public" || start < from)
      continue;
    if (!isText(tokens[at + 1], ".") || !isText(tokens[at + 3], ".")) continue;
    kept += `${text.slice(from, start)} `;
    from = schema.start;
  }
  return kept + text.slice(from);
}

/** A column that is merely named `pg_rating` or `version` does not make a catalog query. */
export function engineOf(tokens: readonly Token[]): Query["engine"] {
  const isCatalog = tokens.some(({ kind, text }, index) => {
    if (kind !== "word" && kind !== "quoted") return false;
    const [before, after] = [tokens[index - 1], tokens[index + 1]];
    if (isText(after, ".")) return catalogSchemas.has(text);
    if (isText(after, "(") && catalogFunction.test(text)) return true;
    if (isText(before, ":")) return catalogType.test(text);
    if (kind === "word" && catalogKeyword.test(text)) return true;
    return text.startsWith("pg_") && ["from", "join", "table"].some((one) => isText(before, one));
  });
  return isCatalog ? "catalog" : "records";
}
