/** What a valid table definition is, and whether a record fits one. */
import { bytesFromText, defined } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import {
  columnTypeNames,
  parseColumnType,
  tableLimits,
  valueFromJson,
  type ColumnType,
  type RecordFields,
} from "#cluster/columns";
import { ClusterError } from "#cluster/mvcc";

export interface Column {
  readonly name: string;
  readonly type: ColumnType;
  readonly isNotNull: boolean;
}

/** SQL gives every table these columns, so no field can be a column of such a name. */
export const ownColumns: readonly string[] = ["key", "create_revision", "mod_revision"];

const { nameBytesMax, prefixBytesMax, columnsMax } = tableLimits;

export function invalid(detail: string): ClusterError {
  return new ClusterError("TABLE_INVALID", detail);
}

/** Quotes a name for a message, which travels in a header and so must be short. */
export function quoted(name: string): string {
  return `"${name.length > 100 ? `${name.slice(0, 100).toWellFormed()}…` : name}"`;
}

/** The table must be valid. */
export function columnsOf({ columns }: etcd.Table): readonly Column[] {
  return columns.map(({ name, type, isNotNull }) => ({
    name,
    type: defined(parseColumnType(type), "a valid table has known types"),
    isNotNull,
  }));
}

export function checkDefinition(table: etcd.Table): ClusterError | undefined {
  const fault = faultOfHead(table) ?? faultOfColumns(table) ?? faultOfIndexes(table);
  return fault === undefined ? undefined : invalid(fault);
}

function faultOfHead({ name, prefix }: etcd.Table): string | undefined {
  if (!/^[a-z_][a-z\d_]*$/.test(name) || name.length > nameBytesMax) {
    return `a name has at most ${nameBytesMax} of a-z, 0-9 and _, and starts with no digit`;
  }
  if (name.startsWith("pg_")) return "names that start with pg_ belong to PostgreSQL's catalog";
  const isSized = prefix.length > 0 && prefix.length <= prefixBytesMax;
  return isSized ? undefined : `a prefix has 1 to ${prefixBytesMax} bytes`;
}

function faultOfColumns({ columns }: etcd.Table): string | undefined {
  if (columns.length === 0 || columns.length > columnsMax) {
    return `a table has 1 to ${columnsMax} columns`;
  }
  const taken = new Set<string>();
  for (const { name, type } of columns) {
    const folded = name.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase());
    const bytes = bytesFromText(name);
    if (name === "" || bytes.length > nameBytesMax || bytes.some((byte) => byte < 0x20)) {
      return `a column's name has 1 to ${nameBytesMax} bytes, and no control character`;
    }
    if (ownColumns.includes(folded)) return `every table has the column ${folded}; leave it out`;
    if (taken.has(folded)) return `two columns are named ${quoted(name)}; SQL ignores their case`;
    if (parseColumnType(type) === undefined) {
      const known = `${columnTypeNames.join(", ")} with at most 38 digits`;
      return `${quoted(name)} has the unknown type ${quoted(type)}; use one of ${known}`;
    }
    taken.add(folded);
  }
  return undefined;
}

function faultOfIndexes({ name, columns, indexes }: etcd.Table): string | undefined {
  const indexed = new Set<string>();
  for (const { column } of indexes) {
    const type = columns.find((one) => one.name === column)?.type;
    if (type === undefined) return `${name} has no column ${quoted(column)}; see table show`;
    if (parseColumnType(type)?.kind === "json") return "a json column cannot have an index";
    if (indexed.has(column)) return `${quoted(column)} has an index already`;
    indexed.add(column);
  }
  return undefined;
}

/** Why the value does not fit the columns; undefined if it does. Other fields are free. */
export function misfitOf(
  columns: readonly Column[],
  { fields, value }: { readonly fields: RecordFields; readonly value: etcd.Span },
): string | undefined {
  if (!fields.read(value)) return "the value must be a JSON object";
  for (const { name, type, isNotNull } of columns) {
    const converted = valueFromJson(type, fields.get(name));
    if (converted.kind === "refused") return `the field ${quoted(name)} ${converted.error}`;
    if (isNotNull && converted.value === null) {
      return `the field ${quoted(name)} must not be missing or null`;
    }
  }
  return undefined;
}
