/** The SELECT that turns the stored rows of a prefix into the columns of `records()`. */
import { identifier, literal } from "./syntax-tree.ts";

export interface Column {
  readonly name: string;
  /** The field's name in the JSON. */
  readonly field: string;
  readonly type: string;
}

type Extracted = Omit<Column, "name">;

/**
 * `json_transform` keeps the digits of numbers only if its structure has a DECIMAL. Otherwise those
 * in VARCHAR and JSON fields pass through a DOUBLE. No column has this name.
 */
const unusedDecimal: Extracted = { field: "\0", type: "DECIMAL(38,0)" };

/**
 * Fields are extracted in groups, each with one parse of the value. Those that the query may name
 * are kept apart, so that DuckDB prunes the work for the others.
 */
export function viewQuery(
  table: string,
  options: { readonly columns: readonly Column[]; readonly isNamed: (name: string) => boolean },
): string {
  const groups = new Map<string, Extracted[]>();
  const spellings = new Map<string, number>();
  const columns = options.columns.map(({ name, field, type }) => {
    // One struct cannot have two names that differ only in case.
    const earlier = spellings.get(field.toLowerCase()) ?? 0;
    spellings.set(field.toLowerCase(), earlier + 1);
    const group = `${options.isNamed(name) ? "named" : "other"}_${earlier}`;
    const extracted = { field, type: type === "BIGNUM" ? "VARCHAR" : type };
    groups.set(group, [...(groups.get(group) ?? []), extracted]);
    return `, struct_extract(${group}, ${literal(field)})::${type} as ${identifier(name)}`;
  });
  const json = "if(is_object, coalesce(repaired, value), null)";
  const extracted = [...groups].map(([group, members]) => {
    const hasDecimal = members.some(({ type }) => type.startsWith("DECIMAL"));
    const all = hasDecimal ? members : [...members, unusedDecimal];
    const structure = JSON.stringify(Object.fromEntries(all.map((one) => [one.field, one.type])));
    return `, json_transform(${json}, ${literal(structure)}) as ${group}`;
  });
  return `select key, value, created as create_revision, modified as mod_revision
    ${columns.join("")} from (select * ${extracted.join("")} from ${table})`;
}
