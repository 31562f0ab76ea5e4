/** A query's result in PostgreSQL's types. A row is converted only when it is sent. */
import { isBinary, type Column, type Rows } from "../protocol/effects.ts";
import { typeOfDuckDb } from "./types.ts";

interface DuckDbColumn {
  readonly name: string;
  readonly type: string;
}

export interface Result {
  readonly columns: readonly DuckDbColumn[];
  /** JSON arrays. */
  readonly rows: Pick<readonly string[], "length" | "at">;
  /** The memory of the rows, unless they are few. */
  readonly bytes?: number;
  readonly warnings?: readonly string[];
}

export function rowsFrom({ columns, rows, bytes = 0, warnings = [] }: Result): Rows {
  const formats = columns.map(({ type }) => typeOfDuckDb(type).format);
  return {
    columns: columns.map(columnFrom),
    count: rows.length,
    bytes,
    warnings,
    at(index, wanted) {
      const values: readonly unknown[] = JSON.parse(rows.at(index) ?? "[]");
      return formats.map((format, column) => {
        if (values[column] === null) return undefined;
        const text = format.fromJson(values[column]);
        return isBinary(wanted, column) ? format.toBinary(text) : Buffer.from(text);
      });
    },
  };
}

export function columnFrom({ name, type }: DuckDbColumn): Column {
  const { oid, size } = typeOfDuckDb(type);
  const [, precision, scale] = /^DECIMAL\((\d+), ?(\d+)\)$/.exec(type) ?? [];
  // A modifier includes the length of a value's header.
  const modifier = precision === undefined ? -1 : (Number(precision) << 16) + Number(scale) + 4;
  return { name, oid, size, modifier };
}
