/**
 * Records as CSV (RFC 4180) with the columns `key`, `value` and, optionally, `encoding`. A cell
 * that a spreadsheet would run as a formula, or turn into a number or a date, gets an apostrophe
 * in front, which an import removes again.
 */
import { stringify } from "csv-stringify/sync";
import { base64FromBytes } from "@pyralog/chain/base";
import { usage } from "@pyralog/sdk/context";
import { textIn, type FileRecord, type Pair } from "@pyralog/sdk/data";
import { asSpreadsheetText, reinterpreted } from "@pyralog/sdk/text";
import { CsvRows } from "./csv-rows.ts";
import { assertStorable, latin1FromBase64, latin1FromText } from "./file-record.ts";
import { withFinalBreak } from "./input-file.ts";

const columns = ["key", "value", "encoding"];
export const csvHeader = `${columns.join(",")}\n`;

/** Control characters, which editors and spreadsheets drop or change. */
// oxlint-disable-next-line no-control-regex -- these are what it is about
const fragile = /[\u0000-\u0008\u000B-\u001F\u007F-\u009F]/;

export function csvFrom(records: readonly Pair[]): string {
  // Quoted also for the separators of other locales, at which a spreadsheet would start a new cell.
  return stringify(records.map(rowFrom), { quoted_match: /[;\t]|^\s|\s$/ });
}

function rowFrom({ key, value }: Pair): readonly string[] {
  const texts = [key, value].map(textIn).filter((text) => text !== undefined);
  const isText = texts.length === 2 && !texts.some((text) => fragile.test(text));
  const cells = isText ? texts : [key, value].map(base64FromBytes);
  return [...cells.map(asSpreadsheetText), isText ? "" : "base64"];
}

/**
 * `start` is the beginning of the text, whose header shows the separator.
 * @yields the records of the rows that are not empty, several at a time
 * @throws CommandError `USAGE` naming the line
 */
export async function* readCsv(
  texts: AsyncIterable<string>,
  { name, start }: { readonly name: string; readonly start: string },
): AsyncGenerator<readonly FileRecord[]> {
  const rows = new CsvRows({ name, start });
  let header: readonly string[] | undefined;
  const records: FileRecord[] = [];
  const visit = (cells: readonly string[], line: number): void => {
    if (cells.length === 1 ? cells[0]?.trim() === "" : cells.every((cell) => cell === "")) return;
    if (header !== undefined) records.push(recordFrom({ cells, header, name, line }));
    // Skip Excel's `sep=` line.
    else if (!/^sep=.?$/i.test(cells[0] ?? "")) header = headerFrom(cells, `${name}, line ${line}`);
  };
  for await (const piece of withFinalBreak(texts)) {
    rows.push(piece, visit);
    yield records.splice(0);
  }
  rows.end();
}

function headerFrom(cells: readonly string[], place: string): readonly string[] {
  const header = cells.map((cell) => cell.trim().toLowerCase());
  const named = header.filter((column) => column !== "");
  const unknown = named.find((column) => !columns.includes(column));
  const remedy = "the first row must name the columns: key, value and, optionally, encoding";
  if (unknown !== undefined) {
    throw usage(`${place}: unknown column "${unknown.slice(0, 40)}"; ${remedy}`);
  }
  const repeated = named.find((column, index) => named.indexOf(column) < index);
  if (repeated !== undefined) throw usage(`${place}: the column ${repeated} appears twice`);
  if (named.includes("key") && named.includes("value")) return header;
  throw usage(`${place}: ${remedy}`);
}

interface Row {
  readonly cells: readonly string[];
  readonly header: readonly string[];
  /** The name of the file. */
  readonly name: string;
  readonly line: number;
}

function recordFrom(row: Row): FileRecord {
  const { cells, header, name, line } = row;
  if (cells.some((cell, index) => cell !== "" && (header[index] ?? "") === "")) {
    refuse(row, "a cell has no column; quote a value that holds the separator");
  }
  const encoding = cellOf(row, "encoding")?.trim().toLowerCase() ?? "";
  if (encoding !== "" && encoding !== "base64") {
    refuse(row, "encoding must be empty or base64; quote a value that holds the separator");
  }
  const decode = encoding === "" ? latin1FromText : latin1FromBase64;
  const latin1At = (column: string): string => {
    const cell =
      cellOf(row, column) ?? refuse(row, `the ${column} is missing; check the separator`);
    const text = cell.startsWith("'") && reinterpreted.test(cell) ? cell.slice(1) : cell;
    return decode(text) ?? refuse(row, `${column} is not base64 with padding`);
  };
  const record = { key: latin1At("key"), value: latin1At("value"), line };
  assertStorable(record, name);
  return record;
}

function cellOf({ cells, header }: Row, column: string): string | undefined {
  const index = header.indexOf(column);
  return index < 0 ? undefined : cells[index];
}

function refuse({ name, line }: Row, problem: string): never {
  throw usage(`${name}, line ${line}: ${problem}`);
}
