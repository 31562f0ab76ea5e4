/**
 * The entries of secondary indexes. An entry's key is the index, a value's sort key and a record's
 * key. It holds the place of the record's newest version with that value, and goes when that
 * version is removed. So a put reads nothing, a deletion changes nothing, and the same entries
 * serve every retained revision.
 */
import { bytesFromLatin1, latin1FromBytes } from "@pyralog/chain/base";
import { sha256 } from "@pyralog/chain/crypto";
import {
  sortKeyFromValue,
  tableLimits,
  valueFromJson,
  type ColumnType,
  type RecordFields,
} from "#cluster/columns";
import { secondaryLetter, sortable, type Place } from "#cluster/mvcc";

export interface IndexedColumn {
  /** What the keys of its entries start with. */
  readonly head: string;
  readonly column: string;
  readonly type: ColumnType;
}

export type Entry = readonly [key: string, value: string];

/** The engine's keys are bounded, so a longer record key is hashed, and stored in the value. */
const keyBytesMax = 1024;
const stampLength = 11;

/** Ids are never reused within a cluster. */
export function headOf(id: number): string {
  return secondaryLetter + sortable(id).slice(3);
}

/** Undefined for NULL, and for a field that does not fit, which reads as NULL. */
export function sortKeyOf(
  { column, type }: Omit<IndexedColumn, "head">,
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

/** The entry for a version whose fields have been read; undefined if its column is NULL. */
export function entryOf(
  index: IndexedColumn,
  { key, place, fields }: { key: string; place: Place; fields: RecordFields },
): Entry | undefined {
  const sortKey = sortKeyOf(index, fields);
  if (sortKey === undefined) return undefined;
  const isLong = key.length > keyBytesMax;
  const end = isLong
    ? key.slice(0, keyBytesMax) + latin1FromBytes(sha256(bytesFromLatin1(key)))
    : key;
  // `join` makes a flat string, which compares faster and keeps no other string alive.
  return [
    [index.head, shortened(sortKey), "\0", end].join(""),
    stampOf(place) + (isLong ? key : ""),
  ];
}

export function partsOf(
  { head }: IndexedColumn,
  [name, value]: Entry,
): { readonly sortKey: string; readonly key: string; readonly stamp: string } {
  const end = name.indexOf("\0", head.length);
  const key = value.length > stampLength ? value.slice(stampLength) : name.slice(end + 1);
  return { sortKey: name.slice(head.length, end), key, stamp: value.slice(0, stampLength) };
}
