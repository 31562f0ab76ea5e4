/** Checks the syntax tree that DuckDB's parser gives for a query, and finds what it reads. */
import { sqlLimits } from "../limits.ts";
import { invalidQuery } from "../sql-error.ts";
import { at, descendants, folded, isTree, listAt, textAt, type Tree } from "./syntax-tree.ts";
import { tableUses, type TableUse } from "./table-uses.ts";

export interface Statement {
  readonly uses: readonly TableUse[];
  /** Whether it selects columns without naming them. */
  readonly hasStar: boolean;
  /** The names that may be columns, as the query spells them. */
  readonly references: ReadonlySet<string>;
  /** The folded names that may be columns; undefined if it may use columns without naming them. */
  readonly needed: ReadonlySet<string> | undefined;
  /** Whether it is a form of SHOW that has no query. */
  readonly showsCatalog: boolean;
  /** The numbers of the parameters that it uses. */
  readonly parameters: readonly number[];
  /** The parameters in `column = ANY($1)`, with the column's folded name; empty if it is none. */
  readonly lists: ReadonlyMap<number, string>;
}

/** The allowed table functions. Others read files, change settings, or run unchecked SQL. */
const tableFunctions = ["records", "range", "generate_series", "unnest", "json_each", "json_tree"];
/** A common table expression can also be an INSERT or a COPY. */
const readingNodes = new Set([
  "SELECT_NODE",
  "SET_OPERATION_NODE",
  "RECURSIVE_CTE_NODE",
  "CTE_NODE",
]);
const oneSelect = "only one SELECT statement is allowed";
const readOnly = `SQL is read-only: ${oneSelect}`;

/** `serialized` is the output of `json_serialize_sql`. @throws SqlError */
export function statementFrom(serialized: string): Statement {
  const root: unknown = JSON.parse(serialized);
  assertOneStatement(root);
  const trees = descendants(root);
  for (const tree of trees) assertAllowed(tree);
  const uses = tableUses(root);
  if (new Set(uses.map(({ kind, name }) => kind + name)).size > sqlLimits.prefixesMax) {
    throw invalidQuery("limit", `a query reads at most ${sqlLimits.prefixesMax} prefixes`);
  }
  const references = new Set(trees.flatMap(namesIn));
  // `customer.upper()` has its column among the names of the function.
  const receivers = trees
    .filter((tree) => tree["class"] === "FUNCTION")
    .flatMap((tree) => listAt(tree, "qualified_name.path").slice(0, -1).map(String));
  const aliases = new Set(uses.map(({ alias }) => alias));
  const usesAll = trees.some((tree) => usesUnnamedColumns(tree, aliases));
  return {
    uses,
    hasStar: trees.some((tree) => tree["type"] === "STAR"),
    references,
    needed: usesAll ? undefined : new Set([...references, ...receivers].map(folded)),
    showsCatalog: trees.some((tree) => tree["type"] === "SHOW_REF" && !isTree(tree["query"])),
    parameters: listAt(root, "statements.0.named_param_map").map(parameterNumber),
    lists: new Map(trees.flatMap(listIn)),
  };
}

function assertOneStatement(root: unknown): void {
  if (at(root, "error_type") === "parser") {
    throw invalidQuery("syntax", textAt(root, "error_message"));
  }
  if (at(root, "error") !== false) throw invalidQuery("write", readOnly);
  if (at(root, "statements.length") !== 1) throw invalidQuery("syntax", oneSelect);
}

function assertAllowed(tree: Tree): void {
  const type = typeof tree["type"] === "string" ? tree["type"] : "";
  if (type.endsWith("_NODE") && !readingNodes.has(type)) throw invalidQuery("write", readOnly);
  if (type !== "TABLE_FUNCTION") return;
  const call = tree["function"];
  const name = textAt(call, "function_name").toLowerCase();
  if (!tableFunctions.includes(name)) {
    const allowed = `the table functions are ${tableFunctions.join(", ")}`;
    throw invalidQuery("unsupported", `${name}() is not allowed; ${allowed}`);
  }
  const isString = at(call, "arguments.0.expression.literal.kind") === "STRING";
  if (name === "records" && !(isString && at(call, "arguments.length") === 1)) {
    const example = "such as records('/orders/')";
    throw invalidQuery("syntax", `records() takes one prefix in single quotes, ${example}`);
  }
}

/** The names in a column reference, a `USING` clause or a `PIVOT`'s groups. */
function namesIn(tree: Tree): readonly string[] {
  return [tree["column_names"], tree["using_columns"], tree["groups"]]
    .flat()
    .filter((name) => typeof name === "string");
}

/** A table's alias as a value stands for its whole row, also in `alias.to_json()`. */
function usesUnnamedColumns(tree: Tree, aliases: ReadonlySet<string>): boolean {
  const { type } = tree;
  if (type === "STAR" || type === "POSITIONAL_REFERENCE" || type === "PIVOT") return true;
  if (tree["ref_type"] === "NATURAL" || listAt(tree, "column_name_alias").length > 0) return true;
  const value =
    type === "FUNCTION"
      ? listAt(tree, "qualified_name.path").at(-2)
      : listAt(tree, "column_names").at(-1);
  return typeof value === "string" && aliases.has(folded(value));
}

function listIn(tree: Tree): readonly (readonly [number, string])[] {
  const call = tree["type"] === "SUBQUERY" ? at(tree, "subquery.node.select_list.0") : undefined;
  const list = at(call, "function_name") === "unnest" ? at(call, "arguments.0.expression") : {};
  if (at(list, "class") !== "PARAMETER") return [];
  const column = listAt(tree, "child.column_names").at(-1);
  return [[Number(at(list, "identifier")), typeof column === "string" ? folded(column) : ""]];
}

function parameterNumber(entry: unknown): number {
  const name = textAt(entry, "key");
  if (/^[1-9]\d*$/.test(name) && Number(name) <= sqlLimits.parametersMax) return Number(name);
  throw invalidQuery("parameter", `parameters are $1 to $${sqlLimits.parametersMax}, not $${name}`);
}
