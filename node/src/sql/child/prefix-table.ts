/** The records of one prefix: a table of pages, and a view that adds their fields. */
import type * as DuckDb from "@duckdb/node-api";
import { sqlLimits } from "../limits.ts";
import { SqlError } from "../sql-error.ts";
import { FieldTypes } from "./field-types.ts";
import { columnsOf, pageColumns, rowsQuery } from "./page-columns.ts";
import { viewQuery } from "./view-query.ts";

interface Parts {
  readonly connection: DuckDb.DuckDBConnection;
  readonly prefix: string;
  readonly query: string;
}

/** DuckDB works on 2,048 rows at once. Rows of NULLs, which hold no record, space the pages out. */
const rowsPerPage = 64;
const pagesPerFlush = 32;

export class PrefixTable {
  readonly prefix: string;
  isEmpty = true;
  #pages = 0;
  readonly #parts: Parts;
  readonly #appender: DuckDb.DuckDBAppender;
  readonly #fields: FieldTypes;
  readonly #isNamed: (name: string) => boolean;

  private constructor(parts: Parts, appender: DuckDb.DuckDBAppender) {
    const query = parts.query.toLowerCase().replaceAll('""', '"');
    this.prefix = parts.prefix;
    this.#parts = parts;
    this.#appender = appender;
    this.#isNamed = (name) => query.includes(name.toLowerCase());
    this.#fields = new FieldTypes(this.#isNamed);
  }

  static async create(parts: Parts): Promise<PrefixTable> {
    const table = `stored_${hexOf(parts.prefix)}`;
    await parts.connection.run(`create table ${table} (${pageColumns})`);
    return new PrefixTable(parts, await parts.connection.createAppender(table));
  }

  append(page: Uint8Array): void {
    const columns = columnsOf(page, this.#fields);
    if (columns === undefined) return;
    for (const column of columns) this.#appender.appendVarchar(column);
    this.#appender.endRow();
    for (let row = 1; row < rowsPerPage; row++) {
      for (const _ of columns) this.#appender.appendNull();
      this.#appender.endRow();
    }
    // The appender would hold thousands of rows, and each is a page.
    if (++this.#pages % pagesPerFlush === 0) this.#appender.flushSync();
    this.isEmpty = false;
  }

  /** Creates the view that `records(prefix)` reads. @throws SqlError */
  async finish(hasStar: boolean): Promise<void> {
    this.#appender.closeSync();
    if (hasStar && this.#fields.isIncomplete) {
      const many = `records('${this.prefix}') has more than ${sqlLimits.fieldsMax} fields`;
      throw new SqlError("SQL_INVALID", `${many}; name the columns instead of *`);
    }
    const hex = hexOf(this.prefix);
    const view = viewQuery(rowsQuery(`stored_${hex}`), {
      fields: this.#fields.all,
      isNamed: this.#isNamed,
    });
    await this.#parts.connection.run(`create view records_${hex} as ${view}`);
  }
}

function hexOf(prefix: string): string {
  return Buffer.from(prefix).toString("hex");
}
