/** Recognises a SELECT that needs only the first rows that pass its WHERE clause. */
import type { Parameter } from "../../messages.ts";
import { at, descendants, folded, isTree, listAt, textAt, type Tree } from "../syntax-tree.ts";
import { constantOf } from "./constant.ts";

export interface PlainLimit {
  /** With the offset. */
  readonly rows: number;
  /** ORDER BY key, which orders text; otherwise rows come in the order of their keys' bytes. */
  readonly isOrdered: boolean;
  /** The functions that it calls, which must all be scalar. */
  readonly functions: readonly string[];
}

/** Expressions that give one value for each row, if their operands do. */
const rowWise = new Set<unknown>([
  undefined,
  ..."BETWEEN CASE CAST COLLATE COLUMN_REF COMPARISON CONJUNCTION CONSTANT".split(" "),
  ..."FUNCTION OPERATOR PARAMETER STAR TYPE".split(" "),
]);

export function plainLimit(select: Tree, parameters: readonly Parameter[]): PlainLimit | undefined {
  const modifiers = listAt(select, "modifiers");
  const [limit, ordering] = modifiers.toReversed();
  const trees = descendants(select["select_list"]);
  const isPlain =
    at(limit, "limit_type") === "ROW_COUNT" &&
    (modifiers.length === 1 || (modifiers.length === 2 && isByKey(ordering, trees))) &&
    select["aggregate_handling"] === "STANDARD_HANDLING" &&
    listAt(select, "group_sets").length === 0 &&
    !isTree(select["having"]) &&
    !isTree(select["qualify"]) &&
    trees.every((tree) => rowWise.has(tree["class"]));
  if (!isPlain) return undefined;
  const offset = at(limit, "offset");
  const rows =
    countOf(at(limit, "limit"), parameters) + (isTree(offset) ? countOf(offset, parameters) : 0);
  const functions = trees
    .filter((tree) => tree["class"] === "FUNCTION")
    .map((tree) => folded(textAt(tree, "function_name")));
  return Number.isNaN(rows) ? undefined : { rows, isOrdered: modifiers.length === 2, functions };
}

/** ORDER BY prefers the select list's names, so nothing there may be called `key`. */
function isByKey(modifier: unknown, selected: readonly Tree[]): boolean {
  const [first, ...others] = listAt(modifier, "orders");
  const isRenamed = selected.some(
    (tree) =>
      folded(textAt(tree, "alias")) === "key" ||
      tree["columns"] === true ||
      listAt(tree, "replace_list").length + listAt(tree, "rename_list").length > 0 ||
      /\.key$/i.test(listAt(tree, "column_names").join(".")) ||
      tree["type"] === "STRUCT_EXTRACT",
  );
  return (
    others.length === 0 &&
    !isRenamed &&
    at(first, "type") !== "DESCENDING" &&
    at(first, "expression.class") === "COLUMN_REF" &&
    folded(listAt(first, "expression.column_names").join(".")) === "key"
  );
}

/** NaN unless it is a whole number. */
function countOf(tree: unknown, parameters: readonly Parameter[]): number {
  const { family, text = "" } = constantOf(tree, parameters) ?? {};
  const isCount = (family === "exact" || family === "string") && /^\d{1,9}$/.test(text);
  return isCount ? Number(text) : Number.NaN;
}
