/** The records of a named table, of which only the fields that the query needs are converted. */
import type * as DuckDb from "@duckdb/node-api";
import { textFromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { RecordFields, valueFromJson, type ColumnType } from "#cluster/columns";
import { columnsOf } from "#cluster/tables";
import { RecordCursor } from "../record-cursor.ts";
import { columnsOfView, revisionColumns } from "../view-columns.ts";
import { quoted } from "./column-names.ts";
import type { IndexedColumn } from "./narrowing/bounds.ts";
import { PageTable, textOfCell } from "./reading/page-table.ts";
import type { Relation } from "./reading/relation.ts";
import { hasLoneSurrogate, repairJson } from "./repair-json.ts";
import { folded, identifier } from "./syntax-tree.ts";

interface Parts {
  readonly connection: DuckDb.DuckDBConnection;
  readonly table: etcd.Table;
  /** Folded names; undefined for all. */
  readonly needed: ReadonlySet<string> | undefined;
}

/** The records that have one kind of fault. */
interface Faults {
  count: number;
  firstKey: string;
  firstReason: string;
}

interface Column extends IndexedColumn {
  readonly isNotNull: boolean;
  readonly misfits: Faults;
  /** Of the page that is being appended. */
  readonly cells: string[];
}

export class NamedTable implements Relation {
  readonly name: string;
  readonly prefix: Uint8Array;
  readonly indexes: ReadonlyMap<string, IndexedColumn>;
  readonly columns: Relation["columns"];
  records = 0;
  readonly #parts: Parts;
  readonly #columns: readonly Column[];
  /** Both revision columns, if the query needs one. */
  readonly #revisions: readonly string[];
  readonly #pages: PageTable;
  /** Stands for NULL among a page's cells. */
  readonly #nothing: string;
  readonly #fields = new RecordFields();
  readonly #unreadable = noFaults();

  constructor(parts: Parts) {
    const { table, needed } = parts;
    const columns = columnsOf(table).map((column) => ({
      ...column,
      misfits: noFaults(),
      cells: [],
    }));
    const indexed = columns.filter(({ name }) => table.indexes.some((one) => one.column === name));
    this.name = table.name;
    this.prefix = table.prefix;
    this.columns = columnsOfView(table);
    this.indexes = new Map(indexed.map((column) => [folded(column.name), column]));
    this.#parts = parts;
    this.#columns = columns.filter(({ name }) => needed?.has(folded(name)) ?? true);
    const needsRevisions = revisionColumns.some((name) => needed?.has(name) ?? true);
    this.#revisions = needsRevisions ? revisionColumns : [];
    this.#pages = new PageTable(`table_${Buffer.from(table.name).toString("hex")}`);
    this.#nothing = `\u0002${this.#pages.separator.slice(1)}`;
  }

  /** Creates a table without rows, for the catalog's views and DuckDB's suggestions. */
  static declaration(table: etcd.Table): string {
    const cells = columnsOfView(table).map(({ name, type }) => `null::${type} ${identifier(name)}`);
    return `create view ${identifier(table.name)} as select ${cells.join()} where false`;
  }

  get parsedFields(): string {
    return this.#columns.map(({ name }) => name).join(", ");
  }

  get unreadable(): readonly etcd.SqlUnreadable[] {
    const { count, firstKey } = this.#unreadable;
    const prefix = textFromBytes(this.prefix);
    return count === 0 ? [] : [{ prefix, count: BigInt(count), firstKey }];
  }

  async create(): Promise<void> {
    const { connection } = this.#parts;
    const stored = ["key", ...this.#revisions, ...this.#columns.map(({ name }) => name)];
    await this.#pages.create(connection, stored.length);
    const rows = this.#pages.rows(stored.map((_, at) => (cell) => `${cell} as f${at}`));
    const cells = this.columns.map(({ name, type }) => {
      const at = stored.indexOf(name);
      const text = at < 0 ? "null" : `nullif(f${at}, '${this.#nothing}')`;
      return `${at === 0 ? "f0" : text}::${type} as ${identifier(name)}`;
    });
    const view = `select ${cells.join()} from ${rows}`;
    await connection.run(`create view ${identifier(this.name)} as ${view}`);
  }

  append(page: Uint8Array): void {
    const cursor = new RecordCursor(page);
    const { bytes, key, value } = cursor;
    const latin1 = bytes.toString("latin1");
    const keys: string[] = [];
    const revisions = this.#revisions.map((): number[] => []);
    while (cursor.next()) {
      revisions[0]?.push(cursor.createRevision);
      revisions[1]?.push(cursor.modRevision);
      const name = latin1.slice(key.start, key.end);
      keys.push(name);
      if (this.#columns.length === 0) continue;
      const isObject = this.#fields.read({ bytes, start: value.start, end: value.end });
      if (!isObject) note(this.#unreadable, { key: name });
      for (const column of this.#columns) {
        column.cells.push((isObject ? this.#cellOf(column, name) : null) ?? this.#nothing);
      }
    }
    if (keys.length === 0) return;
    this.records += keys.length;
    const { separator } = this.#pages;
    const cells = this.#columns.map((column) => column.cells.splice(0));
    const joined = [...revisions, ...cells].map((column) => column.join(separator));
    this.#pages.append([this.#pages.joinBytes(keys).text, ...joined]);
  }

  close(): void {
    this.#pages.close();
  }

  finish(): Promise<readonly string[]> {
    const among = ({ count }: Faults): string =>
      `${count} ${count === 1 ? "record" : "records"} of ${this.name}`;
    const warnings = this.#columns.flatMap(({ name, type, misfits }) => {
      const example = `in ${quoted(misfits.firstKey)} it ${misfits.firstReason}`;
      const fault = `${quoted(name)} does not fit ${type.name} in ${among(misfits)}`;
      return misfits.count === 0 ? [] : [`${fault}, and is NULL there; ${example}`];
    });
    const { count, firstKey } = this.#unreadable;
    const unreadable =
      `the value is not a JSON object in ${among(this.#unreadable)}, so the columns are NULL ` +
      `there; the first is ${quoted(firstKey)}`;
    return Promise.resolve(count === 0 ? warnings : [unreadable, ...warnings]);
  }

  #cellOf({ name, type, isNotNull, misfits }: Column, key: string): string | null {
    const converted = valueFromJson(type, this.#fields.get(name));
    if (converted.kind === "refused") note(misfits, { key, reason: converted.error });
    else if (converted.value !== null) return readable(converted.value, type);
    else if (isNotNull) note(misfits, { key, reason: "is missing or null" });
    return null;
  }
}

/** DuckDB refuses JSON with half a surrogate pair. */
function readable(value: string, { kind }: ColumnType): string {
  const isBroken = kind === "json" && value.includes("\\u") && hasLoneSurrogate(value);
  return isBroken ? repairJson(value) : value;
}

function noFaults(): Faults {
  return { count: 0, firstKey: "", firstReason: "" };
}

function note(faults: Faults, { key, reason = "" }: { key: string; reason?: string }): void {
  if (faults.count++ > 0) return;
  faults.firstKey = textOfCell(key);
  faults.firstReason = reason;
}
