/**
 * Finds each place where a query reads a table or `records()`, with the conditions that filter its
 * rows there. A condition is listed only where dropping the table's rows for which it is not true
 * changes no result, provided that it is never true for a row of NULLs: outer joins make such rows.
 */
import { at, folded, isTree, listAt, textAt, type Tree } from "./syntax-tree.ts";

interface Filter {
  readonly expression: unknown;
  /** False where USING or NATURAL merges columns, so that a bare name may be another table's. */
  readonly allowsBareNames: boolean;
}

export interface TableUse {
  readonly kind: "table" | "records";
  /** A table's folded name, or the prefix. */
  readonly name: string;
  /** Folded. */
  readonly alias: string;
  /** Whether it names one of DuckDB's views of the catalog, whatever tables exist. */
  readonly isCatalog: boolean;
  /** Under DESCRIBE, which needs no rows. */
  readonly isDescribed: boolean;
  readonly filters: readonly Filter[];
  /** The SELECT, if this is all of its FROM clause. */
  readonly select: Tree | undefined;
}

interface Place extends Pick<TableUse, "isDescribed" | "filters" | "select"> {
  readonly tree: unknown;
  /** The folded names of the common table expressions in scope. */
  readonly shadowed: ReadonlySet<string>;
}

/** By join type, the sides whose rows ON filters. */
const sidesOfCondition: Readonly<Record<string, readonly string[]>> = {
  INNER: ["left", "right"],
  LEFT: ["right"],
  RIGHT: ["left"],
  SEMI: ["left", "right"],
  ANTI: ["right"],
};
/** By join type, the sides whose columns it passes on. */
const visibleSides: Readonly<Record<string, readonly string[]>> = {
  INNER: ["left", "right"],
  LEFT: ["left", "right"],
  RIGHT: ["left", "right"],
  FULL: ["left", "right"],
  OUTER: ["left", "right"],
  SEMI: ["left"],
  ANTI: ["left"],
};
/** ASOF, POSITIONAL and NEAREST pair other rows once some are dropped. */
const rowWiseJoins = new Set<unknown>(["REGULAR", "CROSS", "NATURAL"]);
const catalogSchemas = new Set(["information_schema", "pg_catalog"]);
const unfiltered = { filters: [], select: undefined } as const;

export function tableUses(root: unknown): readonly TableUse[] {
  const uses: TableUse[] = [];
  const places: Place[] = [{ tree: root, shadowed: new Set(), isDescribed: false, ...unfiltered }];
  for (const place of places) {
    const { tree } = place;
    if (!isTree(tree)) continue;
    const use = useAt(tree, place);
    if (use !== undefined) uses.push(use);
    for (const inner of placesIn(tree, place)) places.push(inner);
  }
  return uses;
}

function useAt(tree: Tree, place: Place): TableUse | undefined {
  const isRecords = textAt(tree, "function.function_name").toLowerCase() === "records";
  if (tree["type"] !== (isRecords ? "TABLE_FUNCTION" : "BASE_TABLE")) return undefined;
  const path = listAt(tree, "qualified_name.path").map((part) => folded(String(part)));
  const ownName = isRecords ? "records" : folded(textAt(tree, "table_name"));
  if (!isRecords && path.length === 1 && place.shadowed.has(ownName)) return undefined;
  const alias = folded(textAt(tree, "alias"));
  const { filters, select } = isAltered(tree) ? unfiltered : place;
  return {
    kind: isRecords ? "records" : "table",
    name: isRecords ? textAt(tree, "function.arguments.0.expression.literal.text") : ownName,
    alias: alias === "" ? ownName : alias,
    isCatalog: catalogSchemas.has(path.at(-2) ?? ""),
    isDescribed: place.isDescribed,
    filters,
    select,
  };
}

/** Whether the rows or the names that conditions see are not simply the table's. */
function isAltered(tree: Tree): boolean {
  const isRenamed = listAt(tree, "column_name_alias").length > 0;
  return isRenamed || isTree(tree["sample"]) || tree["with_ordinality"] === "WITH_ORDINALITY";
}

/** A common table expression sees those before it; a recursive one also sees itself. */
function placesIn(tree: Tree, place: Place): readonly Place[] {
  const isDescribed = place.isDescribed || tree["show_type"] === "DESCRIBE";
  const places: Place[] = [];
  let { shadowed } = place;
  for (const entry of listAt(tree, "cte_map.map")) {
    places.push({ tree: at(entry, "value"), shadowed, isDescribed, ...unfiltered });
    shadowed = new Set([...shadowed, folded(textAt(entry, "key"))]);
  }
  for (const [name, branch] of Object.entries(tree)) {
    if (name === "cte_map" || !isTree(branch)) continue;
    const isRecursive = tree["type"] === "RECURSIVE_CTE_NODE" && name === "right";
    places.push({
      tree: branch,
      shadowed: isRecursive ? new Set([...shadowed, folded(textAt(tree, "cte_name"))]) : shadowed,
      isDescribed,
      ...filtersOf(name, { tree, outer: place.filters }),
    });
  }
  return places;
}

function filtersOf(
  branch: string,
  { tree, outer }: { readonly tree: Tree; readonly outer: readonly Filter[] },
): Pick<Place, "filters" | "select"> {
  if (isTree(tree["sample"])) return unfiltered;
  if (tree["type"] === "SELECT_NODE" && branch === "from_table") {
    return { filters: filterOf(tree["where_clause"]), select: tree };
  }
  if (tree["type"] !== "JOIN" || !rowWiseJoins.has(tree["ref_type"])) return unfiltered;
  const type = textAt(tree, "join_type");
  const isVisible = visibleSides[type]?.includes(branch) === true && textAt(tree, "alias") === "";
  const merges = tree["ref_type"] === "NATURAL" || listAt(tree, "using_columns").length > 0;
  const passed = outer.map((filter) => (merges ? { ...filter, allowsBareNames: false } : filter));
  const own = sidesOfCondition[type]?.includes(branch) === true ? filterOf(tree["condition"]) : [];
  return { filters: [...(isVisible ? passed : []), ...own], select: undefined };
}

function filterOf(expression: unknown): readonly Filter[] {
  return isTree(expression) ? [{ expression, allowsBareNames: true }] : [];
}
