/** A table whose rows are pages, with one string per column, to avoid a native call per cell. */
import { isUtf8 } from "node:buffer";
import { randomBytes } from "node:crypto";
import type * as DuckDb from "@duckdb/node-api";

/** DuckDB works on 2,048 rows at once. Rows of NULLs, which hold no record, space the pages out. */
const rowsPerPage = 64;
const pagesPerFlush = 32;

export class PageTable {
  /** Random, and drawn after the records were written, so no record contains it. */
  readonly separator: string = `\u0001${randomBytes(12).toString("base64url")}`;
  readonly #name: string;
  #appender: DuckDb.DuckDBAppender | undefined;
  #pages = 0;

  constructor(name: string) {
    this.#name = name;
  }

  async create(connection: DuckDb.DuckDBConnection, columnCount: number): Promise<void> {
    const columns = Array.from({ length: columnCount }, (_, at) => `c${at} text`);
    await connection.run(`create table stored.${this.#name} (${columns.join()})`);
    this.#appender = await connection.createAppender(this.#name, "stored");
  }

  /** A subquery with one row for each record. Each column gets an expression for its cell. */
  rows(columns: readonly ((cell: string) => string)[], separators: readonly string[] = []): string {
    const cells = columns.map((column, at) =>
      column(`unnest(string_split(c${at}, '${separators[at] ?? this.separator}'))`),
    );
    return `(select ${cells.join()} from stored.${this.#name})`;
  }

  append(columns: readonly string[]): void {
    const appender = this.#appender;
    if (appender === undefined) return;
    for (let row = 1; row < rowsPerPage && this.#pages > 0; row++) {
      for (const _ of columns) appender.appendNull();
      appender.endRow();
    }
    for (const column of columns) appender.appendVarchar(column);
    appender.endRow();
    // The appender would hold thousands of rows, and each is a page.
    if (++this.#pages % pagesPerFlush === 0) appender.flushSync();
  }

  close(): void {
    const appender = this.#appender;
    this.#appender = undefined;
    appender?.closeSync();
  }

  /** Cells have one character for each byte. `binary` are those that are not UTF-8. */
  joinBytes(cells: readonly string[]): { text: string; binary: ReadonlySet<number> } {
    const binary = new Set<number>();
    const whole = Buffer.from(cells.join(this.separator), "latin1");
    if (isUtf8(whole)) return { text: whole.toString(), binary };
    for (const [at, cell] of cells.entries()) {
      if (!isUtf8(Buffer.from(cell, "latin1"))) binary.add(at);
    }
    return { text: cells.map(textOfCell).join(this.separator), binary };
  }
}

/** Bytes that are not UTF-8 get DuckDB's notation of a BLOB, so that a cast gives them back. */
export function textOfCell(cell: string): string {
  const bytes = Buffer.from(cell, "latin1");
  return isUtf8(bytes) ? bytes.toString() : cell.replaceAll(/[^ -[\]-~]/g, escaped);
}

function escaped(byte: string): string {
  return `\\x${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, "0")}`;
}
