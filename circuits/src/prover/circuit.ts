/** The circuits that can be compiled and proved. */
import { ProverError } from "./prover-error.ts";

export type Circuit =
  { readonly name: "joinsplit" } | { readonly name: "rollup"; readonly batchSize: number };

/** Input signals by name: field elements, or nested arrays of them. */
export type CircuitInput = Readonly<Record<string, unknown>>;

export const joinSplit: Circuit = { name: "joinsplit" };

/** Larger circuits exceed the 4 GiB of the compiler's WebAssembly. */
const batchSizeMax = 64;

/** `joinsplit` or `rollup-3`, for file names. @throws ProverError `CIRCUIT_UNKNOWN` */
export function labelOf(circuit: Circuit): string {
  if (circuit.name === "joinsplit") return circuit.name;
  const { batchSize } = circuit;
  if (!Number.isInteger(batchSize) || batchSize < 1 || batchSize > batchSizeMax) {
    throw new ProverError("CIRCUIT_UNKNOWN", { batchSize, batchSizeMax });
  }
  return `rollup-${batchSize}`;
}
