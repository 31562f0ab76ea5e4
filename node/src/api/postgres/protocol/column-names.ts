/** PostgreSQL names a column after its function or its cast operand, and programs rely on that. */
import type { Column } from "./effects.ts";
import { isText, tokenize } from "./tokens.ts";

const call = /^(?:\w+\.)?"?(\w+)"?\(/;
const cast = /^CAST\((?:\w+\.)?"?([a-z_]\w*)"? AS /;

/** DuckDB names it after the whole expression, such as `sum(total)`. */
export function withShortNames<Named extends Pick<Column, "name">>(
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
    if (/^(?:\(.* .*\)|\$\d+)$/s.test(name)) return { ...column, name: "?column?" };
    const short = call
      .exec(name)?.[1]
      ?.replace(/^count_star$/, "count")
      .replace("COALESCE", "coalesce");
    const isCalled = short !== undefined && called.has(short);
    return { ...column, name: cast.exec(name)?.[1] ?? (isCalled ? short : name) };
  });
}
