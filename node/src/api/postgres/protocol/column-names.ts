/** PostgreSQL names a column after its function or its cast operand, and programs rely on that. */
import { postgresLimits as limits } from "../limits.ts";
import { PostgresError } from "../postgres-error.ts";
import type { Column } from "./effects.ts";
import { isText, tokenize } from "./tokens.ts";

const call = /^(?:\w+\.)?"?(\w+)"?\(/;
const cast = /^CAST\((?:\w+\.)?"?([a-z_]\w*)"? AS /;

/** Bounded, because a session keeps them. @throws PostgresError */
export function withShortNames<Named extends Pick<Column, "name">>(
  columns: readonly Named[],
  query: string,
): readonly Named[] {
  if (columns.length > limits.columnsMax) {
    const message = `a result has at most ${limits.columnsMax} columns`;
    throw new PostgresError("programLimitExceeded", message);
  }
  return renamed(columns, query).map((column) => ({ ...column, name: cut(column.name) }));
}

/** Returns a copy, which keeps no longer string alive. */
function cut(name: string): string {
  const bytes = Buffer.allocUnsafe(limits.nameBytesMax);
  return bytes.toString("utf8", 0, bytes.write(name));
}

/** DuckDB names a column after the whole expression, such as `sum(total)`. */
function renamed<Named extends Pick<Column, "name">>(
  columns: readonly Named[],
  query: string,
): readonly Named[] {
  if (!columns.some(({ name }) => /[($]/.test(name))) return columns;
  const [tokens = []] = tokenize(query);
  const called = new Set(
    tokens.filter((_, at) => isText(tokens[at + 1], "(")).map(({ text }) => text),
  );
  const written = new Set(tokens.map(({ text }) => text));
  return columns.map((column) => {
    const { name } = column;
    if (written.has(name)) return column;
    if (/^(?:\([^ ]* .*\)|\$\d+)$/s.test(name)) return { ...column, name: "?column?" };
    const short = call
      .exec(name)?.[1]
      ?.replace(/^count_star$/, "count")
      .replace("COALESCE", "coalesce");
    const isCalled = short !== undefined && called.has(short);
    return { ...column, name: cast.exec(name)?.[1] ?? (isCalled ? short : name) };
  });
}
