/** `records()` of one prefix: a table of pages, and a view that adds their fields. */
import type * as DuckDb from "@duckdb/node-api";
import type { etcd } from "@pyralog/chain/codec";
import { sqlLimits } from "../limits.ts";
import type { Summary } from "../messages.ts";
import { RecordCursor } from "../record-cursor.ts";
import { invalidQuery } from "../sql-error.ts";
import { columnNames, quoted } from "./column-names.ts";
import { FieldTypes } from "./field-types.ts";
import { PageTable, textOfCell } from "./reading/page-table.ts";
import type { Relation } from "./reading/relation.ts";
import type { Statement } from "./statement.ts";
import { viewQuery } from "./view-query.ts";

interface Parts {
  readonly connection: DuckDb.DuckDBConnection;
  readonly prefix: string;
  readonly query: string;
  readonly statement: Statement;
}

const jsonExtraction = /->|json_(?:extract|value|each|tree)/i;
/** In the order of `append`: whether the cells are any text, and the column made from them. */
const storedColumns: readonly (readonly [boolean, (cell: string) => string])[] = [
  [true, (cell) => `${cell} as key`],
  [true, (cell) => `${cell} as value`],
  [false, (cell) => `${cell}::bigint as created`],
  [false, (cell) => `${cell}::bigint as modified`],
  [false, (cell) => `${cell} = 't' as is_object`],
  [true, (cell) => `nullif(${cell}, '') as repaired`],
];

export class PrefixTable implements Relation {
  readonly name: string;
  readonly prefix: Uint8Array;
  readonly indexes: Relation["indexes"] = new Map();
  readonly columns: Relation["columns"] = [];
  readonly parsedFields = "all";
  records = 0;
  readonly #unreadable = { count: 0, firstKey: "" };
  readonly #parts: Parts;
  readonly #pages: PageTable;
  readonly #fields: FieldTypes;
  readonly #isNamed: (name: string) => boolean;
  #summary: Summary | undefined;

  constructor(parts: Parts) {
    const query = parts.query.toLowerCase().replaceAll('""', '"');
    this.name = `records('${parts.prefix}')`;
    this.prefix = Buffer.from(parts.prefix);
    this.#parts = parts;
    this.#pages = new PageTable(`pages_${hexOf(parts.prefix)}`);
    this.#isNamed = (name) => query.includes(name.toLowerCase());
    this.#fields = new FieldTypes(this.#isNamed);
  }

  create(): Promise<void> {
    return this.#pages.create(this.#parts.connection, storedColumns.length);
  }

  /** Call before the first page, if the pages will not have all records of the prefix. */
  assume(summary: Summary): void {
    this.#summary = summary;
    if (summary.fields !== "") this.#fields.absorb(summary.fields);
  }

  append(page: Uint8Array): void {
    const cursor = new RecordCursor(page);
    const { bytes, key, value } = cursor;
    const latin1 = bytes.toString("latin1");
    const keys: string[] = [];
    const values: string[] = [];
    const starts: number[] = [];
    const created: number[] = [];
    const modified: number[] = [];
    while (cursor.next()) {
      keys.push(latin1.slice(key.start, key.end));
      values.push(latin1.slice(value.start, value.end));
      starts.push(value.start);
      created.push(cursor.createRevision);
      modified.push(cursor.modRevision);
    }
    if (keys.length === 0) return;
    this.records += keys.length;
    const { text, binary } = this.#pages.joinBytes(values);
    const repairs: string[] = [];
    const areObjects = starts.map((start, at) => {
      const end = start + (values[at]?.length ?? 0);
      if (binary.has(at) || !this.#fields.observe(bytes, { start, end })) {
        this.#unreadable.count++;
        this.#unreadable.firstKey ||= textOfCell(keys[at] ?? "");
        return "f";
      }
      if (this.#fields.repaired !== undefined) repairs[at] = this.#fields.repaired;
      return "t";
    });
    const texts = [this.#pages.joinBytes(keys).text, text];
    const rest = [created.join(), modified.join(), areObjects.join()];
    this.#pages.append([...texts, ...rest, repairs.join(this.#pages.separator)]);
  }

  close(): void {
    this.#pages.close();
  }

  /** Whether the whole prefix has no records. */
  get isEmpty(): boolean {
    return this.#summary === undefined ? this.records === 0 : this.#summary.fields === "";
  }

  /** Of the whole prefix; empty if every value is a JSON object. */
  get unreadable(): readonly etcd.SqlUnreadable[] {
    const count = BigInt(this.#summary?.unreadableCount ?? this.#unreadable.count);
    const firstKey = this.#summary?.unreadableKey ?? this.#unreadable.firstKey;
    return count === 0n ? [] : [{ prefix: this.#parts.prefix, count, firstKey }];
  }

  /** Whether `prefersDouble` changes a column. */
  get hasLongDecimals(): boolean {
    return this.#fields.all.some((field) => field.type(true) !== field.type(false));
  }

  async finish(prefersDouble: boolean): Promise<readonly string[]> {
    const { references, hasStar } = this.#parts.statement;
    if (hasStar && this.#fields.isIncomplete) {
      const many = `${this.name} has more than ${sqlLimits.fieldsMax} fields`;
      throw invalidQuery("limit", `${many}; name the columns instead of *`);
    }
    const fields = this.#fields.all;
    const names = columnNames(
      fields.map(({ name }) => name),
      { references, table: this.name },
    );
    const columns = fields.map((field, at) => ({
      name: names.columns[at] ?? "",
      field: field.alias,
      type: field.type(prefersDouble),
    }));
    const rows = this.#pages.rows(
      storedColumns.map(([, column]) => column),
      this.#separators,
    );
    const view = `stored.records_${hexOf(this.#parts.prefix)}`;
    const query = viewQuery(rows, { columns, isNamed: this.#isNamed });
    await this.#parts.connection.run(`create or replace view ${view} as ${query}`);
    const used = new Set([...references].map((name) => name.toLowerCase()));
    const caveats = fields.flatMap((field, at) => {
      const name = names.columns[at] ?? "";
      const own = hasStar || used.has(name.toLowerCase()) ? field.caveats(prefersDouble) : [];
      return own.map((caveat) => `${quoted(name)} of ${this.name} ${caveat}`);
    });
    const extracts = used.has("value") && jsonExtraction.test(this.#parts.query);
    for (const { name } of fields.filter((field) => extracts && field.hasLongFraction)) {
      caveats.push(
        `extracting ${quoted(name)} from value rounds it in ${this.name}; use its column`,
      );
    }
    return [...this.unreadable.map((one) => this.#describe(one)), ...names.warnings, ...caveats];
  }

  #describe({ count, firstKey }: etcd.SqlUnreadable): string {
    const key = quoted(firstKey);
    return count === 1n
      ? `1 record of ${this.name} is not a JSON object, so its fields are NULL: ${key}`
      : `${count} records of ${this.name} are not JSON objects, so their fields are NULL; ` +
          `the first is ${key}`;
  }

  get #separators(): readonly string[] {
    return storedColumns.map(([isText]) => (isText ? this.#pages.separator : ","));
  }
}

function hexOf(prefix: string): string {
  return Buffer.from(prefix).toString("hex");
}
