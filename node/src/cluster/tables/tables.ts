/** The replicated table definitions of a cluster, and the check that strict ones make. */
import {
  equalBytes,
  hexFromBytes,
  latin1FromBytes,
  ok,
  refused,
  type Result,
  type Work,
} from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { sha256 } from "@pyralog/chain/crypto";
import { RecordFields, tableLimits } from "#cluster/columns";
import { ClusterError, nameFromSpan, spanOf, type Answer, type MachineStore } from "#cluster/mvcc";
import { checkDefinition, columnsOf, misfitOf, quoted, type Column } from "./definition.ts";
import { Indexes, nameOf, type IndexName, type IndexParts } from "./indexes.ts";
import { PrefixMap } from "./prefix-map.ts";

type Refusal = ClusterError | undefined;

interface StrictTable {
  readonly name: string;
  readonly prefix: string;
  readonly columns: readonly Column[];
}

const folder = "tables/table/";

export class Tables {
  readonly indexes: Indexes;
  readonly #store: MachineStore;
  readonly #fields = new RecordFields();
  #tables = new Map<string, etcd.Table>();
  #strict = new PrefixMap<StrictTable>([]);
  #digest: string | undefined;

  constructor(parts: IndexParts) {
    this.#store = parts.store;
    this.indexes = new Indexes(parts);
  }

  loaded(): void {
    this.#read();
    this.indexes.loaded();
    // A snapshot of all shards has the definitions without their indexes.
    this.indexes.keep(this.list().flatMap(indexNamesOf));
  }

  /** The definitions, by name. `describe` adds the state of their indexes. */
  list(): readonly etcd.Table[] {
    return [...this.#tables.values()];
  }

  get(name: string): etcd.Table | undefined {
    return this.#tables.get(name);
  }

  /** The table with the state that its indexes have in this cluster. */
  describe(table: etcd.Table): etcd.Table {
    return { ...table, indexes: indexNamesOf(table).map((name) => this.indexes.statusOf(name)) };
  }

  get digest(): string {
    this.#digest ??= digestOf(this.list());
    return this.#digest;
  }

  /** Refuses a put that does not fit a strict table, in either branch of a transaction. */
  refusalOf({ put, txn, bulkBatch }: Partial<etcd.InternalRaftRequest>): Refusal {
    if (this.#strict.isEmpty) return undefined;
    if (put !== undefined) return this.#checkPut(put);
    if (txn !== undefined) return this.#checkTxn(txn);
    return bulkBatch && this.#checkBatch(etcd.PackedBatch.from(bulkBatch));
  }

  /** @yields between batches of keys */
  *apply({ change, copy, batch }: etcd.TablesCommand): Work<Result<Answer, ClusterError>> {
    if (batch !== undefined) yield* this.indexes.build(batch);
    const error = change ? this.#change(change) : copy && this.#replace(copy.tables);
    return error === undefined ? ok({ kind: "nothing" }) : refused(error);
  }

  #change({ before, after }: etcd.TableChange): Refusal {
    const name = (before ?? after)?.name ?? "";
    if (!isSame(this.get(name), before) || (after !== undefined && after.name !== name)) {
      return new ClusterError("TABLE_CHANGED");
    }
    const others = this.list().filter((table) => table.name !== name);
    return this.#replace(after === undefined ? others : [...others, after]);
  }

  #replace(tables: readonly etcd.Table[]): Refusal {
    const changed = tables.filter((table) => !isSame(table, this.get(table.name)));
    const error = changed.map(checkDefinition).find(Boolean) ?? checkLimits(tables);
    if (error !== undefined) return error;
    const names = new Set(tables.map(({ name }) => name));
    for (const name of this.#tables.keys()) if (!names.has(name)) this.#store.delete(folder + name);
    for (const table of changed) {
      this.#store.set(folder + table.name, etcd.tableWire.encode(table).slice());
    }
    this.#read();
    this.indexes.keep(this.list().flatMap(indexNamesOf));
    return undefined;
  }

  #read(): void {
    const tables = this.#store.scan(folder).map(([, encoded]) => etcd.tableWire.decode(encoded));
    this.#tables = new Map(tables.map((table) => [table.name, table]));
    this.#strict = new PrefixMap(tables.filter(({ isStrict }) => isStrict).map(strictFromTable));
    this.#digest = undefined;
  }

  #checkTxn({ success, failure }: etcd.TxnRequest): Refusal {
    for (const { requestPut, requestTxn } of [...success, ...failure]) {
      const error = requestPut
        ? this.#checkPut(requestPut)
        : requestTxn && this.#checkTxn(requestTxn);
      if (error !== undefined) return error;
    }
    return undefined;
  }

  #checkBatch(batch: etcd.PackedBatch): Refusal {
    for (let put = 0; put < batch.count; put++) {
      const error = this.#check(nameFromSpan(batch.key(put)), batch.value(put));
      if (error !== undefined) return error;
    }
    return undefined;
  }

  /** A put that keeps its value only changes the lease. */
  #checkPut({ key, value, ignoreValue }: etcd.PutRequest): Refusal {
    return ignoreValue ? undefined : this.#check(latin1FromBytes(key), spanOf(value));
  }

  #check(key: string, value: etcd.Span): Refusal {
    for (const { name, columns } of this.#strict.holding(key)) {
      const misfit = misfitOf(columns, { fields: this.#fields, value });
      if (misfit === undefined) continue;
      const shown = quoted(Buffer.from(key, "latin1").toString());
      return new ClusterError("TABLE_MISFIT", `${misfit} (table ${name}, key ${shown})`);
    }
    return undefined;
  }
}

/** Equal for equal definitions; empty without tables. */
export function digestOf(tables: readonly etcd.Table[]): string {
  return tables.length === 0 ? "" : hexFromBytes(sha256(etcd.tableCatalogWire.encode({ tables })));
}

function indexNamesOf({ prefix, columns, indexes }: etcd.Table): readonly IndexName[] {
  return indexes.map(({ column }) => {
    const type = columns.find(({ name }) => name === column)?.type ?? "";
    return { prefix, column, type };
  });
}

function strictFromTable(table: etcd.Table): StrictTable {
  return { name: table.name, prefix: latin1FromBytes(table.prefix), columns: columnsOf(table) };
}

function isSame(one: etcd.Table | undefined, other: etcd.Table | undefined): boolean {
  if (one === other || one === undefined || other === undefined) return one === other;
  return equalBytes(etcd.tableWire.encode(one), etcd.tableWire.encode(other));
}

function checkLimits(tables: readonly etcd.Table[]): Refusal {
  const { tablesMax, catalogBytesMax, indexesMax, strictTablesMax } = tableLimits;
  if (tables.length > tablesMax) return tooMany(`${tablesMax} tables`);
  if (etcd.tableCatalogWire.encode({ tables }).length > catalogBytesMax) {
    return tooMany(`${catalogBytesMax} bytes of definitions`);
  }
  const shared = new Map(tables.flatMap(indexNamesOf).map((name) => [nameOf(name), name]));
  if (mostOverOneKey([...shared.values()]) > indexesMax) {
    return tooMany(`${indexesMax} indexes over one key`);
  }
  const isCrowded = mostOverOneKey(tables.filter(({ isStrict }) => isStrict)) > strictTablesMax;
  return isCrowded ? tooMany(`${strictTablesMax} strict tables over one key`) : undefined;
}

function mostOverOneKey(items: readonly Pick<etcd.Table, "prefix">[]): number {
  const named = items.map(({ prefix }) => ({ prefix: latin1FromBytes(prefix) }));
  const byPrefix = new PrefixMap(named);
  return named.reduce((most, { prefix }) => Math.max(most, byPrefix.holding(prefix).length), 0);
}

function tooMany(limit: string): ClusterError {
  return new ClusterError("TABLES_TOO_MANY", `the limit is ${limit}`);
}
