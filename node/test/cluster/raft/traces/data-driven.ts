/**
 * The form of etcd's traces (cockroachdb/datadriven): a directive, lines of input, `----`, and the
 * output that is expected, up to an empty line. Between two doubled `----` it may have empty lines.
 */
export interface Case {
  readonly line: number;
  readonly command: string;
  /** In order; a word alone has no values. */
  readonly options: readonly Option[];
  readonly input: string;
  readonly expected: string;
}

export interface Option {
  readonly key: string;
  readonly values: readonly string[];
}

const rule = "----";

export function casesFrom(text: string): readonly Case[] {
  const lines = text.split("\n");
  const cases: Case[] = [];
  let at = 0;
  const take = (isEnd: (line: string) => boolean): string[] => {
    const taken: string[] = [];
    while (at < lines.length && !isEnd(lines[at] ?? "")) taken.push(lines[at++] ?? "");
    return taken;
  };
  while (at < lines.length) {
    const directive = (lines[at++] ?? "").trim();
    if (directive === "" || directive.startsWith("#")) continue;
    const line = at;
    const input = take((candidate) => candidate === rule).join("\n");
    at++;
    const isBlock = lines[at] === rule;
    if (isBlock) at++;
    const expected = take((candidate) => candidate === (isBlock ? rule : ""));
    if (isBlock) at += 2;
    cases.push({ line, ...parseDirective(directive), input, expected: expected.join("\n") });
  }
  return cases;
}

/** `stabilize 1 2 log-level=none`, `committed cfg=(1, 2) idx=(_,5)` */
export function parseDirective(directive: string): Pick<Case, "command" | "options"> {
  const [command = "", ...words] = directive.match(/[^\s=]+=\([^)]*\)|\S+/g) ?? [];
  const options = words.map((word) => {
    const [key = "", value] = word.split("=", 2);
    const bare = value?.replaceAll(/^\(|\)$/g, "").trim();
    return { key, values: bare === undefined || bare === "" ? [] : bare.split(/\s*,\s*|\s+/) };
  });
  return { command, options };
}
