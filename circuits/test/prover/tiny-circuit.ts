import { readSources, type CircuitSources } from "../../src/prover/circuit-sources.ts";

/** Two public numbers differ: as small as a circuit can be, so that its keys cost nothing. */
export const tinySources: CircuitSources = new Map([
  ["different.circom", readSources().get("different.circom") ?? ""],
  [
    "tiny.circom",
    'include "different.circom"; component main {public [one, other]} = Different();',
  ],
]);
