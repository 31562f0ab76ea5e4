/** Genesis documents that somebody names on the command line. */
import { readFileSync } from "node:fs";
import { ChainError, textFromFile } from "@pyralog/chain/base";
import { parseGenesis } from "@pyralog/chain/types";
import { checkGenesis } from "#validator/app";
import { CommandError, homePaths, requireNodeHome } from "#config";

/** @throws CommandError `GENESIS_UNUSABLE` */
export function readGenesisFile(path: string, named: string): string {
  try {
    return textFromFile(readFileSync(path));
  } catch (cause) {
    const isOther = cause instanceof ChainError;
    const problem = isOther ? cause.message : "the file cannot be read; check its path";
    throw new CommandError({ code: "GENESIS_UNUSABLE", message: `${named}: ${problem}`, cause });
  }
}

/** What keeps a chain from beginning with the document, if anything does. */
export function problemInGenesis(text: string): string | undefined {
  const parsed = parseGenesis(text);
  if (parsed.kind === "refused") {
    const { key = "", value = "", want = "" } = parsed.error.facts;
    return `${String(key)} = ${String(value)} cannot be; write ${String(want)}`;
  }
  const [found] = checkGenesis(parsed.value);
  return found === undefined ? undefined : `${found.key} = ${found.value}: ${found.remedy}`;
}

/** One line when a chain can begin with the file, or with the home's own. @throws CommandError */
export function validateGenesis(options: {
  readonly home: string;
  readonly file?: string;
}): string {
  const { home, file } = options;
  if (file === undefined) requireNodeHome(home);
  const path = file ?? homePaths(home).genesis;
  const problem = problemInGenesis(readGenesisFile(path, path));
  if (problem === undefined) return `${path}: a chain can begin with it`;
  throw new CommandError({ code: "GENESIS_UNUSABLE", message: `${path}: ${problem}` });
}
