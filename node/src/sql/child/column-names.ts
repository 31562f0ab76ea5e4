/**
 * The column name of each field. JSON names are case-sensitive and SQL names are not, so a name in
 * a query can fit several fields. It then reads the field that it spells exactly, or is refused.
 */
import { invalidQuery } from "../sql-error.ts";

export interface ColumnNames {
  /** One name per field, in the same order. */
  readonly columns: readonly string[];
  readonly warnings: readonly string[];
}

const ownColumns = ["key", "value", "create_revision", "mod_revision"];
const quotedCharactersMax = 100;

interface Rival {
  readonly field: string;
  column: string;
}

interface Query {
  /** The names in the query, as it spells them. */
  readonly references: ReadonlySet<string>;
  readonly table: string;
}

/** @throws SqlError */
export function columnNames(fields: readonly string[], query: Query): ColumnNames {
  const all = withSuffixes(fields);
  const used = Map.groupBy(query.references, (name) => name.toLowerCase());
  const warnings: string[] = [];
  for (const [folded, rivals] of Map.groupBy(all, ({ field }) => field.toLowerCase())) {
    const spellings = used.get(folded);
    const isOwn = ownColumns.includes(folded);
    if (spellings === undefined || (rivals.length === 1 && !isOwn)) continue;
    const usesSuffix = rivals.slice(1).some(({ column }) => used.has(column.toLowerCase()));
    if (!isOwn && !usesSuffix) preferSpelling(rivals, spellings[0]);
    warnings.push(checked(rivals, { spellings, table: query.table }));
  }
  return { columns: all.map(({ column }) => column), warnings };
}

/** Gives the plain name to the field with this spelling, and its suffix to the first field. */
function preferSpelling(rivals: readonly Rival[], spelling: string | undefined): void {
  const [first] = rivals;
  const exact = rivals.find(({ field }) => field === spelling);
  if (first === undefined || exact === undefined || exact === first) return;
  first.column = first.field + exact.column.slice(exact.field.length);
  exact.column = exact.field;
}

/** Returns a warning. @throws SqlError if a spelling would read another field than it names */
function checked(
  rivals: readonly Rival[],
  { spellings, table }: { readonly spellings: readonly string[]; readonly table: string },
): string {
  const own = ownColumns.filter((name) => name === spellings[0]?.toLowerCase());
  const listed = [
    ...own.map((name) => `${name} is the record's own`),
    ...rivals.map(({ field, column }) => `the field ${quoted(field)} is ${quoted(column)}`),
  ].join(", ");
  const wrong = spellings.find((name) => {
    const exact = rivals.find(({ field }) => field === name);
    return own.length > 0 ? exact !== undefined && name !== own[0] : exact?.column !== name;
  });
  if (wrong === undefined)
    return `${table} has several columns for ${quoted(spellings[0])}: ${listed}`;
  throw invalidQuery("ambiguousColumn", `${quoted(wrong)} is ambiguous in ${table}: ${listed}`);
}

/**
 * A name that is taken, in any case, gets the first suffix `_1`, `_2`, … that no field has. So does
 * one that SQL cannot spell, in which U+FFFD replaces NUL and lone surrogates.
 */
function withSuffixes(fields: readonly string[]): readonly Rival[] {
  const natural = new Set(fields.map((name) => name.toLowerCase()));
  const taken = new Set(["", ...ownColumns]);
  return fields.map((name) => {
    const base = name.toWellFormed().replaceAll("\0", "\uFFFD");
    const isFree = (column: string): boolean =>
      !taken.has(column.toLowerCase()) && (column === name || !natural.has(column.toLowerCase()));
    let column = base === name ? name : "";
    for (let suffix = 1; !isFree(column); suffix++) column = `${base}_${suffix}`;
    taken.add(column.toLowerCase());
    return { field: name, column };
  });
}

/** Quotes and truncates a name for messages. */
export function quoted(name = ""): string {
  const isLong = name.length > quotedCharactersMax;
  return JSON.stringify(isLong ? `${name.slice(0, quotedCharactersMax)}…` : name);
}
