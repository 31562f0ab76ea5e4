/**
 * Finds the parameters whose type PostgreSQL infers and DuckDB does not. It infers none for the
 * array of `id = any($1)`, but does for each value of `id in ($1, $2)`, which is written instead.
 */
import { postgresLimits as limits } from "../limits.ts";
import { PostgresError } from "../postgres-error.ts";
import { isText, tokenize, type Token } from "./tokens.ts";

/** A parameter's place: from the comparison's operator to its closing parenthesis. */
export interface AnyUse {
  /** From zero. */
  readonly index: number;
  readonly start: number;
  readonly end: number;
  readonly isNegated: boolean;
}

/** The uses of the parameters that appear only in `= any(…)` and `<> all(…)`. */
export function anyUsesIn(text: string): readonly AnyUse[] {
  const [tokens = []] = tokenize(text);
  const uses: AnyUse[] = [];
  const others = new Set<number>();
  for (const [at, token] of tokens.entries()) {
    if (token.kind !== "parameter") continue;
    const [index, use] = [Number(token.text) - 1, useAt(tokens, at)];
    if (use === undefined) others.add(index);
    else uses.push({ ...use, index });
  }
  return uses.filter(({ index }) => !others.has(index));
}

/** `listOf` gives the text between the parentheses of `in`. @throws PostgresError */
export function withInLists(
  text: string,
  {
    uses,
    listOf,
  }: { readonly uses: readonly AnyUse[]; readonly listOf: (index: number) => string },
): string {
  const parts = uses.map(({ index, start, isNegated }, at) => {
    const before = text.slice(uses[at - 1]?.end ?? 0, start);
    return `${before} ${isNegated ? "not in" : "in"} (${listOf(index)})`;
  });
  if (parts.reduce((sum, { length }) => sum + length, 0) > limits.queryBytesMax) {
    const hint = "Give the arrays a type, as in any($1::bigint[]).";
    throw new PostgresError("programLimitExceeded", "the arrays are too long").with({ hint });
  }
  return parts.join("") + text.slice(uses.at(-1)?.end ?? 0);
}

/** The parameters next to an arithmetic operator, counted from zero. */
export function operandsIn(text: string): readonly number[] {
  const [tokens = []] = tokenize(text);
  const isOperator = (at: number): boolean =>
    ["+", "-", "*", "/", "%"].some((one) => isText(tokens[at], one));
  return tokens
    .filter(({ kind }, at) => kind === "parameter" && (isOperator(at - 1) || isOperator(at + 1)))
    .map((token) => Number(token.text) - 1);
}

function useAt(tokens: readonly Token[], at: number): Omit<AnyUse, "index"> | undefined {
  const [first, second, word, open] = [4, 3, 2, 1].map((back) => tokens[at - back]);
  const close = tokens[at + 1];
  if (first === undefined || second === undefined || close === undefined) return undefined;
  if (!isText(open, "(") || !isText(close, ")")) return undefined;
  const isPair = ["<", ">", "!"].some((symbol) => isText(first, symbol));
  const phrase = `${isPair ? first.text : ""}${second.text} ${word?.text}`;
  if (!["= any", "= some", "<> all", "!= all"].includes(phrase)) return undefined;
  return { start: (isPair ? first : second).start, end: close.end, isNegated: isPair };
}
