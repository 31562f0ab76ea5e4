/** The names of a custom circuit's inputs and outputs, from the compiler's symbol file. */
import { readFile } from "node:fs/promises";
import { compiledFile, type Build } from "../proving-files.ts";
import { sectionOf, viewOf } from "../sections.ts";

/** In the circuit's order, with one name for each element of an array: `path[0]`, `path[1]`. */
export interface CircuitSignals {
  readonly outputs: readonly string[];
  readonly publicInputs: readonly string[];
  readonly privateInputs: readonly string[];
  readonly constraints: number;
}

export async function readSignals(build: Build): Promise<CircuitSignals> {
  const constraints = await readFile((await compiledFile(build, "constraints")).path);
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
