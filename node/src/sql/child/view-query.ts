/** The SELECT that turns the stored rows of a prefix into the columns of `records()`. */

interface Field {
  readonly name: string;
  readonly type: string;
}

const ownColumns = ["key", "value", "create_revision", "mod_revision"];
/**
 * `json_transform` keeps the digits of numbers only if its structure has a DECIMAL. Otherwise those
 * in VARCHAR and JSON fields pass through a DOUBLE. No column has this name.
 */
const unusedDecimal: Field = { name: "\0", type: "DECIMAL(38,0)" };

/**
 * Fields are extracted in groups, each with one parse of the value. Those that the query may name
 * are kept apart, so that DuckDB prunes the work for the others.
 */
export function viewQuery(
  table: string,
  options: { readonly fields: readonly Field[]; readonly isNamed: (name: string) => boolean },
): string {
  const { fields, isNamed } = options;
  const groups = new Map<string, Field[]>();
  const spellings = new Map<string, number>();
  const names = columnNames(fields);
  const columns = fields.map((field, index) => {
    // One struct cannot have two names that differ only in case.
    const earlier = spellings.get(field.name.toLowerCase()) ?? 0;
    spellings.set(field.name.toLowerCase(), earlier + 1);
    const group = `${isNamed(field.name) ? "named" : "other"}_${earlier}`;
    groups.set(group, [...(groups.get(group) ?? []), field]);
    return `, struct_extract(${group}, ${literal(field.name)}) as ${identifier(names[index])}`;
  });
  const extracted = [...groups].map(([group, members]) => {
    const hasDecimal = members.some(({ type }) => type.startsWith("DECIMAL"));
    const all = hasDecimal ? members : [...members, unusedDecimal];
    const structure = JSON.stringify(Object.fromEntries(all.map((one) => [one.name, one.type])));
    return `, json_transform(if(is_object, value, null), ${literal(structure)}) as ${group}`;
  });
  return `select key, value, created as create_revision, modified as mod_revision
    ${columns.join("")} from (select * ${extracted.join("")} from ${table})`;
}

/** A name that is taken, in any case, gets the first suffix `_1`, `_2`, … that no field has. */
function columnNames(fields: readonly Field[]): readonly string[] {
  const natural = new Set(fields.map(({ name }) => name.toLowerCase()));
  const taken = new Set(ownColumns);
  return fields.map(({ name }) => {
    const isFree = (column: string): boolean =>
      !taken.has(column.toLowerCase()) && (column === name || !natural.has(column.toLowerCase()));
    let column = name;
    for (let suffix = 1; !isFree(column); suffix++) column = `${name}_${suffix}`;
    taken.add(column.toLowerCase());
    return column;
  });
}

function literal(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

function identifier(name = ""): string {
  return `"${name.replaceAll('"', '""')}"`;
}
