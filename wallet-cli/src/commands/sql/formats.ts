/** A query's result as text. Numbers keep every digit that the node sent. */
import type { Json } from "@pyralog/chain/types";
import { csvCell, plain } from "@pyralog/sdk/text";

interface Result {
  readonly columns: readonly string[];
  readonly types: readonly string[];
  readonly rows: readonly (readonly Json[])[];
}

const numeric =
  /^(?:U?(?:TINY|SMALL|BIG|HUGE)INT|U?INTEGER|BIGNUM|FLOAT|DOUBLE|DECIMAL\([\d,]+\))$/;
/** A longer cell is printed whole, but does not widen its column in other rows. */
const paddedWidthMax = 200;

export function tableFromResult({ columns, types, rows }: Result): string {
  const lines = [columns, ...rows].map((row) =>
    row.map((cell) => (cell === null ? "NULL" : plain(textOf(cell)))),
  );
  const pads = types.map((type, at) => {
    const widest = lines.reduce((most, line) => Math.max(most, line[at]?.length ?? 0), 0);
    const width = Math.min(widest, paddedWidthMax);
    return (cell: string) => (numeric.test(type) ? cell.padStart(width) : cell.padEnd(width));
  });
  const aligned = lines.map((line) => line.map((cell, at) => pads[at]?.(cell)).join("  "));
  return aligned.map((line) => line.trimEnd()).join("\n");
}

/** RFC 4180. NULL is an empty cell, and an empty string is `""`. */
export function csvFromResult({ columns, types, rows }: Result): string {
  const areNumeric = types.map((type) => numeric.test(type));
  const cellFrom = (cell: Json, at: number): string => {
    if (cell === null) return "";
    const text = textOf(cell);
    const isNumber = areNumeric[at] === true && !text.endsWith("Infinity");
    const isSafe = types[at] === "BOOLEAN" || isNumber;
    return isSafe ? text : csvCell(text);
  };
  const head = columns.map(csvCell);
  return [head, ...rows.map((row) => row.map(cellFrom))]
    .map((row) => `${row.join(",")}\n`)
    .join("");
}

function textOf(cell: Json): string {
  return typeof cell === "string" ? cell : JSON.stringify(cell);
}
