/** The rows that a session makes without an engine. */
import { rowsFrom } from "../values/rows.ts";
import type { Login, Rows } from "./effects.ts";
import type { Ping } from "./route.ts";
import { serverVersion, settingNamed, type Settings } from "./settings.ts";

export function showRows(key: string, settings: Settings): Rows {
  if (key !== "all") return textRows([settingNamed(key).name], [[settings.get(key) ?? ""]]);
  const rows = [...settings].map(([each, value]) => [settingNamed(each).name, value]);
  return textRows(["name", "setting"], rows);
}

export function pingRows({ value, column }: Ping, { user, database }: Login): Rows {
  if (/^\d/.test(value)) {
    return rowsFrom({ columns: [{ name: column, type: "INTEGER" }], rows: [`[${value}]`] });
  }
  const answers: Readonly<Record<string, string>> = {
    version: `PostgreSQL ${serverVersion} (Pyralog Network, read-only)`,
    current_schema: "public",
    current_database: database,
    current_catalog: database,
    pg_advisory_unlock_all: "",
  };
  return textRows([column], [[answers[value] ?? user]]);
}

function textRows(names: readonly string[], rows: readonly (readonly string[])[]): Rows {
  const columns = names.map((name) => ({ name, type: "VARCHAR" }));
  return rowsFrom({ columns, rows: rows.map((row) => JSON.stringify(row)) });
}
