/** Turns a request into a table's next definition. Each function throws a ClusterError. */
import { etcd } from "@pyralog/chain/codec";
import { parseColumnType } from "#cluster/columns";
import { invalid, quoted } from "#cluster/tables";

export function created(table: etcd.Table): etcd.Table {
  const indexes = table.indexes.map(({ column }) => indexOn(column));
  return { ...table, columns: table.columns.map(canonical), indexes };
}

/** A dropped column takes its index along; one whose type changes has it built again. */
export function altered(table: etcd.Table, request: etcd.AlterTableRequest): etcd.Table {
  const { drop, change, add, strictness } = request;
  if (drop.length + change.length + add.length === 0 && strictness === undefined) {
    throw invalid("name columns to add, change or drop, or set the strictness");
  }
  const left = new Set(table.columns.map(({ name }) => name));
  for (const name of [...drop, ...change.map((column) => column.name)]) {
    if (!left.delete(name)) {
      throw invalid(`${table.name} has no column ${quoted(name)}, or it is named twice`);
    }
  }
  const kept = table.columns
    .filter(({ name }) => !drop.includes(name))
    .map((column) => change.find(({ name }) => name === column.name) ?? column);
  return {
    ...table,
    columns: [...kept, ...add].map(canonical),
    isStrict: strictness?.isStrict ?? table.isStrict,
    indexes: table.indexes.filter(({ column }) => !drop.includes(column)),
  };
}

export function withIndex(table: etcd.Table, column: string): etcd.Table {
  if (column === "key") throw invalid("records are ordered by key already");
  return { ...table, indexes: [...table.indexes, indexOn(column)] };
}

export function withoutIndex(table: etcd.Table, column: string): etcd.Table {
  const indexes = table.indexes.filter((index) => index.column !== column);
  if (indexes.length < table.indexes.length) return { ...table, indexes };
  throw invalid(`${table.name} has no index on ${quoted(column)}; see index list`);
}

function indexOn(column: string): etcd.TableIndex {
  return { ...etcd.tableIndexWire.empty(), column };
}

/** An unknown type stays, for the definition's check to refuse. */
function canonical(column: etcd.TableColumn): etcd.TableColumn {
  return { ...column, type: parseColumnType(column.type)?.name ?? column.type };
}
