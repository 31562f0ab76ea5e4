/** Checks a query's parameters, and binds them. Their text never becomes part of the query. */
import type * as DuckDb from "@duckdb/node-api";
import type { etcd } from "@pyralog/chain/codec";
import type { Parameter } from "../messages.ts";
import { invalidQuery } from "../sql-error.ts";
import type { Workspace } from "./engine.ts";
import type { Statement } from "./statement.ts";
import { folded } from "./syntax-tree.ts";

const typeNames = [
  "VARCHAR|TEXT|BLOB|JSON|UUID|BOOLEAN|FLOAT|DOUBLE|BIGNUM|INTERVAL|DATE",
  "U?(?:TINY|SMALL|BIG|HUGE)INT|U?INTEGER|INT",
  String.raw`(?:DECIMAL|NUMERIC)(?:\(\d\d?(?:, ?\d\d?)?\))?`,
  "TIME(?:STAMP)?(?:TZ| WITH TIME ZONE)?|TIMESTAMP_[MN]?S",
];
const typePattern = new RegExp(String.raw`^(?:${typeNames.join("|")})(?:\[\])?$`);
const decimalDigitsMax = 38;
/** For `describe`, a value of each type. */
const samples: readonly (readonly [RegExp, string])[] = [
  [/\[\]$/, "[]"],
  [/^(?:DATE|TIMESTAMP)/, "2000-01-01"],
  [/^(?:TIME|INTERVAL)/, "00:00:00"],
  [/^UUID/, "00000000-0000-0000-0000-000000000000"],
];

/** DuckDB's own names, where a column's type is spelt otherwise. */
const duckDbNames: Readonly<Record<string, string>> = {
  text: "VARCHAR",
  timestamptz: "TIMESTAMP WITH TIME ZONE",
};

/** DuckDB implies no type for the list in `column = ANY($1)`, so the column gives it. */
export function withListTypes(
  given: readonly Parameter[],
  { statement, columns }: { statement: Statement; columns: readonly etcd.TableColumn[] },
): readonly Parameter[] {
  const length = Math.max(given.length, ...statement.parameters);
  return Array.from({ length }, (_, at) => {
    const { text = null, type = "" } = given[at] ?? {};
    const column = statement.lists.get(at + 1);
    if (type !== "" || column === undefined) return { text, type };
    const found = columns.find(({ name }) => folded(name) === column)?.type ?? "text";
    return { text, type: `${duckDbNames[found] ?? found.replace(/\(.*/, "")}[]` };
  });
}

/** With types in upper case, and a plain DECIMAL as wide as its value. @throws SqlError */
export function checkedParameters(parameters: readonly Parameter[]): readonly Parameter[] {
  return parameters.map(({ text, type: written = "" }, at) => {
    const type = written.toUpperCase();
    if (type === "") return { text };
    if (!typePattern.test(type)) {
      throw invalidQuery("parameter", `$${at + 1} has the unknown type ${written}`);
    }
    const isList = type.endsWith("[]");
    const items = isList && text !== null ? itemsOf(text) : [text];
    if (items === undefined) throw invalidQuery("parameter", `$${at + 1} must be a JSON array`);
    const isPlain = /^(?:DECIMAL|NUMERIC)(?:\[\])?$/.test(type);
    return { text, type: isPlain ? decimalFor(items) + (isList ? "[]" : "") : type };
  });
}

export function sampleOf(type: string): Parameter {
  return { text: samples.find(([pattern]) => pattern.test(type))?.[1] ?? "1", type };
}

/** @throws DuckDB's errors */
export async function bindAll(
  prepared: DuckDb.DuckDBPreparedStatement,
  { workspace, parameters }: { workspace: Workspace; parameters: readonly Parameter[] },
): Promise<void> {
  const typed: { readonly index: number; readonly text: string; readonly cast: string }[] = [];
  for (let index = 1; index <= prepared.parameterCount; index++) {
    const { text = null, type: given } =
      parameters[Number(prepared.parameterName(index)) - 1] ?? {};
    const type = given ?? exactTypeOf(text, impliedType(prepared, index));
    if (text === null) prepared.bindNull(index);
    else if (type === undefined || type === "VARCHAR") prepared.bindVarchar(index, text);
    else typed.push({ index, text, cast: type.endsWith("[]") ? `json::${type}` : type });
  }
  if (typed.length === 0) return;
  const casts = typed.map(({ cast }, at) => `$${at + 1}::varchar::${cast}`);
  const texts = typed.map(({ text }) => text);
  const values = await workspace.connection.runAndReadAll(`select ${casts.join()}`, texts);
  for (const [at, { index }] of typed.entries()) {
    prepared.bindValue(index, values.value(at, 0), values.columnType(at));
  }
}

/** VARCHAR if the query implies none. */
export function impliedType(prepared: DuckDb.DuckDBPreparedStatement, index: number): string {
  try {
    const type = prepared.parameterType(index);
    const name = type.alias ?? type.toString();
    return typePattern.test(name) ? name : "VARCHAR";
  } catch {
    // The library throws for a type that DuckDB has not resolved.
    return "VARCHAR";
  }
}

/** DuckDB would round the text to the column's scale, so that `total = $1` held for 0.105. */
function exactTypeOf(text: string | null, implied: string): string | undefined {
  if (!/^DECIMAL.*\)$|INT(?:EGER)?$/.test(implied) || text?.includes(".") !== true)
    return undefined;
  const type = decimalFor([text]);
  return type === "DOUBLE" ? undefined : type;
}

function itemsOf(text: string): readonly unknown[] | undefined {
  try {
    const items: unknown = JSON.parse(text);
    return Array.isArray(items) ? items : undefined;
  } catch {
    return undefined;
  }
}

/** DOUBLE where no DECIMAL holds the numbers, as for a literal. */
function decimalFor(items: readonly unknown[]): string {
  let [whole, scale] = [1, 0];
  for (const item of items.filter((one) => one !== null)) {
    const written = typeof item === "string" ? item : JSON.stringify(item);
    const [all, before = "", after = ""] = /^[+-]?(\d*)(?:\.(\d*))?$/.exec(written) ?? [];
    if (all === undefined) return "DOUBLE";
    [whole, scale] = [Math.max(whole, before.length), Math.max(scale, after.length)];
  }
  return whole + scale > decimalDigitsMax ? "DOUBLE" : `DECIMAL(${whole + scale},${scale})`;
}
