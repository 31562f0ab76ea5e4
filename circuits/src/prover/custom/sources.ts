/**
 * Reads a user's circuit with all that it includes. The files get distinct names in one folder and
 * keep their line numbers, so the result can be copied to another machine and read again unchanged.
 */
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { textFromFile } from "@pyralog/chain/base";
import { includeFolders } from "../circuit-sources.ts";
import type { CustomCircuit } from "../circuit.ts";
import { ProverError } from "../prover-error.ts";

const filesMax = 256;
/** circomlib's Poseidon constants take 2 MB. */
const fileBytesMax = 8 * 1024 * 1024;
/** Comments match too, so that an include inside one is left alone. */
const commentOrInclude = /\/\/.*|\/\*[^]*?(?:\*\/|$)|\binclude\s*"([^"\n]*)"/g;

/** @throws ProverError `CIRCUIT_INVALID` */
export function readCustomCircuit(file: string): CustomCircuit {
  const names = new Map([[resolve(file), "main.circom"]]);
  const nameOf = (path: string): string => {
    const known = names.get(path);
    if (known !== undefined) return known;
    if (names.size >= filesMax) throw invalid(`it includes more than ${filesMax} files`);
    const taken = new Set(names.values());
    let name = basename(path).replaceAll(/[^\w.-]/g, "_");
    while (taken.has(name)) name = `_${name}`;
    names.set(path, name);
    return name;
  };
  const sources = new Map<string, string>();
  // The iteration also reaches the files that `nameOf` adds.
  for (const [path, name] of names) {
    const text = readText(path).replaceAll(commentOrInclude, (match, included?: string) =>
      included === undefined ? match : `include "${nameOf(findInclude(included, path))}"`,
    );
    sources.set(name, text);
  }
  const main = sources.get("main.circom")?.replaceAll(commentOrInclude, "") ?? "";
  if (!/\bcomponent main\b/.test(main)) throw invalid(`${file} has no "component main"`);
  return { name: "custom", sources };
}

/** `readCustomCircuit` reads it again from `main.circom` in that folder. */
export function writeCustomCircuit({ sources }: CustomCircuit, folder: string): void {
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of sources) writeFileSync(join(folder, name), text, { flush: true });
}

function findInclude(included: string, from: string): string {
  const inLibrary = included.replace(/^(?:.*\/)?circomlib\/(?:circuits\/)?/, "");
  const places = [
    resolve(dirname(from), included),
    ...includeFolders.map((folder) => join(folder, inLibrary)),
  ];
  const found = places.find((path) => path.endsWith(".circom") && existsSync(path));
  if (found !== undefined) return found;
  throw invalid(`${from} includes "${included}", which is neither beside it nor in circomlib`);
}

function readText(path: string): string {
  try {
    if (statSync(path).size > fileBytesMax) throw new Error(`it is above ${fileBytesMax} bytes`);
    return textFromFile(readFileSync(path)).replaceAll(/\r\n?/g, "\n");
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    throw invalid(`${path} cannot be read: ${error.message}`);
  }
}

function invalid(reason: string): ProverError {
  return new ProverError("CIRCUIT_INVALID", { reason });
}
