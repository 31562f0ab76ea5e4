/** The records of one prefix: a table of keys and values, and a view that adds their fields. */
import { isUtf8 } from "node:buffer";
import type * as DuckDb from "@duckdb/node-api";
import { sqlLimits } from "../limits.ts";
import { SqlError } from "../sql-error.ts";
import { FieldTypes } from "./field-types.ts";
import { RecordCursor } from "./record-cursor.ts";
import { viewQuery } from "./view-query.ts";

interface Parts {
  readonly duckDb: typeof DuckDb;
  readonly connection: DuckDb.DuckDBConnection;
  readonly prefix: string;
  readonly query: string;
}

/** Revisions are safe integers, and a DOUBLE is appended without a bigint. */
const columns = "key varchar, value varchar, created double, modified double, is_object boolean";
/** DuckDB's vector size. */
const chunkRowsMax = 2048;

export class PrefixTable {
  readonly prefix: string;
  isEmpty = true;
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
    await parts.connection.run(`create table ${table} (${columns})`);
    return new PrefixTable(parts, await parts.connection.createAppender(table));
  }

  append(page: Uint8Array): void {
    const cursor = new RecordCursor(page);
    while (this.#appendChunk(cursor) === chunkRowsMax);
  }

  /** Creates the view that `records(prefix)` reads. @throws SqlError */
  async finish(hasStar: boolean): Promise<void> {
    this.#appender.closeSync();
    if (hasStar && this.#fields.isIncomplete) {
      const many = `records('${this.prefix}') has more than ${sqlLimits.fieldsMax} fields`;
      throw new SqlError("SQL_INVALID", `${many}; name the columns instead of *`);
    }
    const hex = hexOf(this.prefix);
    const view = viewQuery(`stored_${hex}`, { fields: this.#fields.all, isNamed: this.#isNamed });
    await this.#parts.connection.run(`create view records_${hex} as ${view}`);
  }

  /** Returns the number of rows. A chunk costs a third of the native calls that its rows would. */
  #appendChunk(cursor: RecordCursor): number {
    const { DuckDBDataChunk, VARCHAR, DOUBLE, BOOLEAN } = this.#parts.duckDb;
    const { bytes, key, value } = cursor;
    const keys: string[] = [];
    const values: string[] = [];
    const created: number[] = [];
    const modified: number[] = [];
    const areObjects: boolean[] = [];
    while (keys.length < chunkRowsMax && cursor.next()) {
      const text = textIn(bytes, value);
      keys.push(textIn(bytes, key) ?? escaped(bytes.subarray(key.start, key.end)));
      values.push(text ?? escaped(bytes.subarray(value.start, value.end)));
      created.push(cursor.createRevision);
      modified.push(cursor.modRevision);
      areObjects.push(text !== undefined && this.#fields.observe(bytes, value));
    }
    if (keys.length === 0) return 0;
    const chunk = DuckDBDataChunk.create([VARCHAR, VARCHAR, DOUBLE, DOUBLE, BOOLEAN], keys.length);
    chunk.setColumns([keys, values, created, modified, areObjects]);
    this.#appender.appendDataChunk(chunk);
    // The garbage collector does not see the memory of the chunk's strings.
    chunk.reset();
    this.isEmpty = false;
    return keys.length;
  }
}

function hexOf(prefix: string): string {
  return Buffer.from(prefix).toString("hex");
}

/** Undefined for bytes that are not UTF-8. */
function textIn(bytes: Buffer, { start, end }: RecordCursor["key"]): string | undefined {
  const text = bytes.toString(undefined, start, end);
  return !text.includes("\uFFFD") || isUtf8(bytes.subarray(start, end)) ? text : undefined;
}

/** DuckDB's notation of a BLOB, so that a cast to BLOB gives the bytes back. */
function escaped(bytes: Buffer): string {
  const hex = (byte: string): string => byte.charCodeAt(0).toString(16).toUpperCase();
  return bytes
    .toString("latin1")
    .replaceAll(/[^ -[\]-~]/g, (byte) => `\\x${hex(byte).padStart(2, "0")}`);
}
