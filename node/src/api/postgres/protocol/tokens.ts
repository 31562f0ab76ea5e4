/** Splits SQL into statements and tokens, by the lexical rules that PostgreSQL and DuckDB share. */
import { PostgresError } from "../postgres-error.ts";

export interface Token {
  readonly kind: "word" | "quoted" | "string" | "number" | "parameter" | "symbol";
  /** A word is in lower case, and quotes are removed. */
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

const letter = String.raw`A-Za-z_\u0080-\uFFFF`;
/** An unclosed quote runs to the end, and the engine reports it. */
const lexeme = new RegExp(
  [
    String.raw`(?<space>[ \t\n\r\f\v\uFEFF]+|--[^\n\r]*)`,
    String.raw`[eE]'(?<escaped>(?:[^'\\]|\\[^]|'')*)'?`,
    String.raw`'(?<string>(?:[^']|'')*)'?`,
    String.raw`"(?<quoted>(?:[^"]|"")*)"?`,
    String.raw`(?<tag>\$(?:[${letter}][${letter}\d]*)?\$)(?<dollar>[^]*?)(?:\k<tag>|$)`,
    String.raw`\$(?<parameter>\d+)`,
    String.raw`(?<number>\d+(?:\.\d*)?)`,
    String.raw`(?<word>[${letter}][${letter}\d$]*)`,
    "[^]",
  ].join("|"),
  "y",
);

/** The tokens of each statement that has any. */
export function tokenize(text: string): readonly (readonly Token[])[] {
  const statements: Token[][] = [[]];
  for (let start = 0; start < text.length;) {
    if (text.startsWith("/*", start)) {
      start = commentEnd(text, start);
      continue;
    }
    lexeme.lastIndex = start;
    const { 0: whole = "", groups = {} } = lexeme.exec(text) ?? {};
    const end = start + whole.length;
    if (whole === ";") statements.push([]);
    else if (groups["space"] === undefined) {
      statements.at(-1)?.push({ ...contentOf(whole, groups), start, end });
    }
    start = end;
  }
  return statements.filter((tokens) => tokens.length > 0);
}

function contentOf(
  whole: string,
  { escaped, string, dollar, quoted, parameter, number, word }: Partial<Record<string, string>>,
): Pick<Token, "kind" | "text"> {
  if (word !== undefined) return { kind: "word", text: word.toLowerCase() };
  if (quoted !== undefined) return { kind: "quoted", text: quoted.replaceAll('""', '"') };
  if (parameter !== undefined) return { kind: "parameter", text: parameter };
  if (number !== undefined) return { kind: "number", text: number };
  const text = string?.replaceAll("''", "'") ?? escaped?.replaceAll(/\\([\\'])|'(')/g, "$1$2");
  if (text !== undefined || dollar !== undefined) {
    return { kind: "string", text: text ?? dollar ?? "" };
  }
  return { kind: "symbol", text: whole };
}

/** Block comments nest. */
function commentEnd(text: string, start: number): number {
  const marks = /\/\*|\*\//g;
  marks.lastIndex = start;
  for (let depth = 0, mark = marks.exec(text); mark !== null; mark = marks.exec(text)) {
    depth += mark[0] === "/*" ? 1 : -1;
    if (depth === 0) return marks.lastIndex;
  }
  throw new PostgresError("syntaxError", "unterminated /* comment");
}

/** Reads one statement's tokens from left to right. */
export class TokenCursor {
  readonly #tokens: readonly Token[];
  #index = 0;

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
  }

  get rest(): readonly Token[] {
    return this.#tokens.slice(this.#index);
  }

  get next(): Token | undefined {
    return this.#tokens[this.#index];
  }

  accept(...phrases: readonly string[]): boolean {
    return this.choose(...phrases) !== undefined;
  }

  /** Passes over the first of the phrases that comes next, and returns it. */
  choose(...phrases: readonly string[]): string | undefined {
    const found = phrases.find((phrase) =>
      phrase.split(" ").every((text, offset) => isText(this.#tokens[this.#index + offset], text)),
    );
    this.#index += found?.split(" ").length ?? 0;
    return found;
  }

  expect(...phrases: readonly string[]): string {
    const found = this.choose(...phrases);
    if (found === undefined) throw this.unexpected();
    return found;
  }

  take(...kinds: readonly Token["kind"][]): string {
    const token = this.next;
    if (token === undefined || !kinds.includes(token.kind)) throw this.unexpected();
    this.#index++;
    return token.text;
  }

  name(): string {
    return this.take("word", "quoted");
  }

  unexpected(): PostgresError {
    const place = this.next === undefined ? "end of input" : `or near "${this.next.text}"`;
    return new PostgresError("syntaxError", `syntax error at ${place}`);
  }
}

/** Whether the token is this keyword or symbol. */
export function isText(token: Token | undefined, text: string): boolean {
  return token?.text === text && (token.kind === "word" || token.kind === "symbol");
}
