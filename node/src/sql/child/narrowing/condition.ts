/**
 * What a filter says about one table's columns. The result is true for at least the rows for which
 * the filter is, and whatever is not understood, NOT and collations included, is `unknown`.
 */
import type { Parameter } from "../../messages.ts";
import { at, folded, isTree, listAt, textAt } from "../syntax-tree.ts";
import type { TableUse } from "../table-uses.ts";
import { constantOf, constantsOf, type Constant } from "./constant.ts";

interface Bound {
  readonly constant: Constant;
  readonly isInclusive: boolean;
}

/** Never true for NULL. `column` is folded. */
export type Comparison =
  | {
      readonly kind: "between";
      readonly column: string;
      readonly lower?: Bound | undefined;
      readonly upper?: Bound | undefined;
    }
  | { readonly kind: "in"; readonly column: string; readonly constants: readonly Constant[] }
  | { readonly kind: "prefix"; readonly column: string; readonly prefix: Constant };

export type Condition =
  | Comparison
  | { readonly kind: "unknown" }
  | { readonly kind: "and" | "or"; readonly parts: readonly Condition[] };

interface Scope {
  readonly alias: string;
  readonly allowsBareNames: boolean;
  readonly parameters: readonly Parameter[];
}

const unknown = { kind: "unknown" } as const;
const operators: Readonly<Record<string, { isLower: boolean; isInclusive: boolean }>> = {
  COMPARE_GREATERTHAN: { isLower: true, isInclusive: false },
  COMPARE_GREATERTHANOREQUALTO: { isLower: true, isInclusive: true },
  COMPARE_LESSTHAN: { isLower: false, isInclusive: false },
  COMPARE_LESSTHANOREQUALTO: { isLower: false, isInclusive: true },
};

export function conditionOf(use: TableUse, parameters: readonly Parameter[]): Condition {
  const parts = use.filters.map(({ expression, allowsBareNames }) =>
    fromExpression(expression, { alias: use.alias, allowsBareNames, parameters }),
  );
  return { kind: "and", parts };
}

function fromExpression(tree: unknown, scope: Scope): Condition {
  const type = textAt(tree, "type");
  const children = listAt(tree, "children");
  switch (type) {
    case "CONJUNCTION_AND":
    case "CONJUNCTION_OR": {
      const parts = children.map((child) => fromExpression(child, scope));
      return { kind: type === "CONJUNCTION_AND" ? "and" : "or", parts };
    }
    case "COMPARE_IN": {
      const constants = children.slice(1).map((child) => constantOf(child, scope.parameters));
      return oneOf(columnOf(children[0], scope), constants);
    }
    case "COMPARE_BETWEEN":
      return fromBetween(tree, scope);
    case "FUNCTION":
      return fromFunction(tree, scope);
    case "SUBQUERY":
      return fromAny(tree, scope);
    default:
      return at(tree, "class") === "COMPARISON" ? fromComparison(tree, scope) : unknown;
  }
}

function fromComparison(tree: unknown, scope: Scope): Condition {
  const isSwapped = at(tree, "left.class") !== "COLUMN_REF";
  const column = columnOf(at(tree, isSwapped ? "right" : "left"), scope);
  const constant = constantOf(at(tree, isSwapped ? "left" : "right"), scope.parameters);
  if (at(tree, "type") === "COMPARE_EQUAL") return oneOf(column, [constant]);
  const operator = operators[textAt(tree, "type")];
  if (column === undefined || constant === undefined || operator === undefined) return unknown;
  const bound = { constant, isInclusive: operator.isInclusive };
  const bounds = operator.isLower === isSwapped ? { upper: bound } : { lower: bound };
  return { kind: "between", column, ...bounds };
}

/** Needs both bounds, since either can set the type or the collation of both comparisons. */
function fromBetween(tree: unknown, scope: Scope): Condition {
  const column = columnOf(at(tree, "input"), scope);
  const [lower, upper] = ["lower", "upper"].map((name) => {
    const constant = constantOf(at(tree, name), scope.parameters);
    return constant && { constant, isInclusive: true };
  });
  const isKnown = column !== undefined && lower !== undefined && upper !== undefined;
  return isKnown ? { kind: "between", column, lower, upper } : unknown;
}

function fromFunction(tree: unknown, scope: Scope): Condition {
  const operands = listAt(tree, "arguments").map((one) => at(one, "expression"));
  if (operands.length !== 2 || listAt(tree, "qualified_name.path").length !== 1) return unknown;
  const [first, second] = operands;
  const name = folded(textAt(tree, "function_name"));
  // `column IN list` is parsed as this call.
  if (name === "contains") {
    return oneOf(columnOf(second, scope), constantsOf(first, scope.parameters));
  }
  const [column, constant] = [columnOf(first, scope), constantOf(second, scope.parameters)];
  if (column === undefined || constant?.family !== "string") return unknown;
  const { text } = constant;
  const prefixOf = (start: string): Condition => ({
    kind: "prefix",
    column,
    prefix: { ...constant, text: start },
  });
  if (["^@", "starts_with", "prefix"].includes(name)) return prefixOf(text);
  if (name !== "~~") return unknown;
  const end = text.search(/[%_\\]/);
  if (end < 0) return oneOf(column, [constant]);
  const prefix = prefixOf(text.slice(0, end));
  return text.slice(end) === "%" ? prefix : { kind: "and", parts: [prefix, unknown] };
}

/** `column = ANY(list)` is parsed as `column = ANY(SELECT unnest(list))`. */
function fromAny(tree: unknown, scope: Scope): Condition {
  const select = at(tree, "subquery.node");
  const call = at(select, "select_list.0");
  const isList =
    at(tree, "subquery_type") === "ANY" &&
    at(tree, "comparison_type") === "COMPARE_EQUAL" &&
    at(select, "from_table.type") === "EMPTY" &&
    listAt(select, "modifiers").length === 0 &&
    ["where_clause", "having", "qualify", "sample"].every((name) => !isTree(at(select, name))) &&
    at(call, "function_name") === "unnest";
  if (!isList) return unknown;
  const constants = constantsOf(at(call, "arguments.0.expression"), scope.parameters);
  return oneOf(columnOf(at(tree, "child"), scope), constants);
}

function oneOf(column: string | undefined, given: readonly (Constant | undefined)[]): Condition {
  const constants = given.filter((constant) => constant !== undefined);
  const isKnown = column !== undefined && constants.length === given.length;
  return isKnown ? { kind: "in", column, constants } : unknown;
}

/** The name, which is this table's column if the table has one of that name. */
function columnOf(tree: unknown, { alias, allowsBareNames }: Scope): string | undefined {
  const names = listAt(tree, "column_names").map((name) => folded(String(name)));
  if (at(tree, "class") !== "COLUMN_REF") return undefined;
  if (names.length === 1) return allowsBareNames ? names[0] : undefined;
  return names.length === 2 && names[0] === alias ? names[1] : undefined;
}
