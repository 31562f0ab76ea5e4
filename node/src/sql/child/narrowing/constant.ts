/** The literals and parameters that a condition compares a column with. */
import type { Parameter } from "../../messages.ts";
import { at, listAt, literal, textAt } from "../syntax-tree.ts";

export interface Constant {
  /** `string` also stands for a literal that takes the type of what it is compared with. */
  readonly family: "null" | "string" | "exact" | "float" | "time" | "uuid" | "boolean";
  /** In upper case, without precision. Empty for a string. */
  readonly type: string;
  /** An expression with its value. */
  readonly sql: string;
  /** As written, before any cast. */
  readonly text: string;
}

const families: readonly (readonly [RegExp, Constant["family"]])[] = [
  [/^(?:VARCHAR|TEXT)?$/, "string"],
  [/^(?:U?(?:TINY|SMALL|BIG|HUGE)INT|U?INTEGER|INT[248]?|DECIMAL|NUMERIC)$/, "exact"],
  [/^(?:DOUBLE|FLOAT8)$/, "float"],
  [/^(?:DATE|TIMESTAMP|TIMESTAMPTZ|TIMESTAMP WITH TIME ZONE)$/, "time"],
  [/^UUID$/, "uuid"],
  [/^BOOL(?:EAN)?$/, "boolean"],
];
const nothing: Constant = { family: "null", type: "", sql: "null", text: "" };
/** DuckDB reads a longer number as a DOUBLE. */
const exactNumber = /^-?(?=[\d.]{1,38}$)\d*\.?\d*$/;

/** Undefined for any other expression, and for types that no column has. */
export function constantOf(tree: unknown, parameters: readonly Parameter[]): Constant | undefined {
  switch (textAt(tree, "class")) {
    case "CONSTANT":
      return fromLiteral(textAt(tree, "literal.kind"), textAt(tree, "literal.text"));
    case "PARAMETER": {
      const parameter = parameterOf(tree, parameters);
      return parameter && fromParameter(parameter);
    }
    case "CAST": {
      const inner = constantOf(at(tree, "child"), parameters);
      const sizes = listAt(tree, "type_expr.children").map((one) => textAt(one, "literal.text"));
      const isPlain = at(tree, "try_cast") === false && sizes.every((size) => /^\d+$/.test(size));
      const type =
        textAt(tree, "type_expr.type_name") + (sizes.length > 0 ? `(${sizes.join()})` : "");
      return inner && isPlain && type !== "" ? cast(inner, type) : undefined;
    }
    default:
      return undefined;
  }
}

/** The items of a list, written out or given as a parameter. */
export function constantsOf(
  tree: unknown,
  parameters: readonly Parameter[],
): readonly (Constant | undefined)[] {
  if (textAt(tree, "function_name") === "list_value") {
    return listAt(tree, "arguments").map((one) => constantOf(at(one, "expression"), parameters));
  }
  const { text, type = "" } = parameterOf(tree, parameters) ?? {};
  const items: unknown = type.endsWith("[]") && typeof text === "string" && JSON.parse(text);
  if (!Array.isArray(items)) return [undefined];
  return items.map((item: unknown) => {
    const isExact = typeof item === "string" || Number.isSafeInteger(item);
    return isExact ? fromParameter({ text: String(item), type: type.slice(0, -2) }) : undefined;
  });
}

function parameterOf(tree: unknown, parameters: readonly Parameter[]): Parameter | undefined {
  const isParameter = at(tree, "class") === "PARAMETER";
  return isParameter ? parameters[Number(at(tree, "identifier")) - 1] : undefined;
}

function fromParameter({ text, type = "" }: Parameter): Constant | undefined {
  return text === null ? nothing : cast(fromString(text), type);
}

function fromLiteral(kind: string, text: string): Constant | undefined {
  if (kind === "NULL_LITERAL") return nothing;
  if (kind === "STRING") return fromString(text);
  if (kind === "BOOLEAN") return cast(fromString(text), "BOOLEAN");
  if (kind !== "INTEGER" && kind !== "NUMERIC") return undefined;
  if (exactNumber.test(text)) return { family: "exact", type: "DECIMAL", sql: `(${text})`, text };
  return /^-?[\d.]+e[+-]?\d+$/i.test(text) ? cast(fromString(text), "DOUBLE") : undefined;
}

function fromString(text: string): Constant {
  return { family: "string", type: "", sql: literal(text), text };
}

function cast(inner: Constant, written: string): Constant | undefined {
  const type = written.toUpperCase().replace(/^(DECIMAL|NUMERIC)\([\d, ]+\)$/, "$1");
  const family = families.find(([pattern]) => pattern.test(type))?.[1];
  if (family === undefined) return undefined;
  if (inner.family === "null") return inner;
  if (family === "string") return inner.family === "string" ? inner : undefined;
  return { family, type, sql: `(${inner.sql}::${written})`, text: inner.text };
}
