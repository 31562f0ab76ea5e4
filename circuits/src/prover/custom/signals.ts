/** The names of a custom circuit's inputs and outputs, from the compiler's symbol file. */
import { readFile } from "node:fs/promises";
import { stripVTControlCharacters } from "node:util";
import { ProverError } from "../prover-error.ts";
import { compiledFile, type Build } from "../proving-files.ts";
import { sectionOf, viewOf } from "../sections.ts";

/** In the circuit's order, with one name for each element of an array: `path[0]`, `path[1]`. */
export interface CircuitSignals {
  readonly outputs: readonly string[];
  readonly publicInputs: readonly string[];
  readonly privateInputs: readonly string[];
  readonly constraints: number;
}

const compileFailure = "The circuit does not compile: ";

/** @throws ProverError `CIRCUIT_INVALID` */
export async function readSignals(build: Build): Promise<CircuitSignals> {
  const { path } = await compiledFile(build, "constraints").catch(blameSources);
  const constraints = await readFile(path);
  const header = viewOf(sectionOf(constraints, 1));
  const symbols = await readFile((await compiledFile(build, "symbols")).path, "utf8");
  // A line is "label,wire,component,main.name". Labels start with the outputs, then the inputs.
  const lines = symbols.matchAll(/^\d+,-?\d+,\d+,main\.(.+)$/gm);
  const take = (countAt: number): readonly string[] =>
    Array.from({ length: header.getUint32(countAt, true) }, () => lines.next().value?.[1] ?? "");
  return {
    outputs: take(40),
    publicInputs: take(44),
    privateInputs: take(48),
    constraints: header.getUint32(60, true),
  };
}

function blameSources(error: unknown): never {
  if (!(error instanceof Error && error.message.startsWith(compileFailure))) throw error;
  const said = stripVTControlCharacters(error.message.slice(compileFailure.length));
  throw new ProverError("CIRCUIT_INVALID", { reason: `circom reports\n${said.trim()}` });
}
