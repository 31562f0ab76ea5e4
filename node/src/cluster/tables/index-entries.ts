/**
 * The entries of secondary indexes, in the machine's stored map. An entry's key is the index, a
 * value's sort key and a record's key. It holds the place of the record's newest version with that
 * value, and goes when a compaction removes that version. So a put reads no earlier version, a
 * deletion changes nothing, and the same entries serve every retained revision.
 */
import {
  sortKeyFromValue,
  tableLimits,
  valueFromJson,
  type ColumnType,
  type RecordFields,
} from "#cluster/columns";
import { sortable, type Place } from "#cluster/mvcc";

export interface IndexedColumn {
  /** Never reused within a cluster. */
  readonly id: number;
  readonly column: string;
  readonly type: ColumnType;
}

/** Map keys: an index's entries, its size, and the mark of a dropped one that has entries left. */
export const entriesOf = (id: number): string => `x${sortable(id)}`;
export const sizeKeyOf = (id: number): string => `y${sortable(id)}`;
export const droppedFolder = "z";

/** Undefined for NULL, and for a field that does not fit, which reads as NULL. */
export function sortKeyOf(
  { column, type }: Omit<IndexedColumn, "id">,
  fields: RecordFields,
): string | undefined {
  const converted = valueFromJson(type, fields.get(column));
  if (converted.kind === "refused" || converted.value === null) return undefined;
  return sortKeyFromValue(type, converted.value);
}

export function shortened(sortKey: string): string {
  return sortKey.slice(0, tableLimits.indexedBytesMax);
}

/** Sorts as places do. */
export function stampOf({ main, sub }: Place): string {
  return sortable(main) + sortable(sub).slice(3);
}
