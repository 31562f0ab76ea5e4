/** Accessors for the syntax tree that `json_serialize_sql` gives. */

export type Tree = Readonly<Record<string, unknown>>;

export function isTree(value: unknown): value is Tree {
  return typeof value === "object" && value !== null;
}

/** The value at a path such as `arguments.0.expression`. */
export function at(tree: unknown, path: string): unknown {
  return path
    .split(".")
    .reduce((branch, name) => (isTree(branch) ? branch[name] : undefined), tree);
}

/** Empty if absent. */
export function textAt(tree: unknown, path: string): string {
  const value = at(tree, path);
  return typeof value === "string" ? value : "";
}

/** Empty if absent. */
export function listAt(tree: unknown, path: string): readonly unknown[] {
  const value = at(tree, path);
  return Array.isArray(value) ? value : [];
}

/** The tree and all trees below it, without recursion: a query may nest deeply. */
export function descendants(root: unknown): readonly Tree[] {
  const found = isTree(root) ? [root] : [];
  for (const tree of found) {
    for (const branch of Object.values(tree)) if (isTree(branch)) found.push(branch);
  }
  return found;
}

/** DuckDB ignores the case of ASCII letters only. */
export function folded(name: string): string {
  return name.replaceAll(/[A-Z]+/g, (letters) => letters.toLowerCase());
}

export function literal(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

export function identifier(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}
