import { valuesFrom, type Values } from "@pyralog/sdk/circuits";
import { usage } from "@pyralog/sdk/context";
import { parseJson, readInputFile } from "@pyralog/sdk/files";

export function readJson(file: string): unknown {
  return parseJson(readInputFile(file), file);
}

/** Private values come from files alone, since other users see a command line. */
export function readValues(file: string | undefined): Values {
  if (file === undefined) return new Map();
  if (/^\s*[[{]/.test(file)) throw usage("private values go in a JSON file; give its name");
  return valuesFrom(readJson(file), file);
}

export function namedText(values: Readonly<Record<string, string>>): string {
  return Object.entries(values)
    .map(([name, value]) => `${name} = ${value}`)
    .join(", ");
}
