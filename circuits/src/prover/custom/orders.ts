/** What the proving process does for custom circuits alone. */
import { stripVTControlCharacters } from "node:util";
import type { PreparedKey } from "../child-messages.ts";
import type { CustomCircuit } from "../circuit.ts";
import { ProverError } from "../prover-error.ts";
import { runProver, type CircuitText, type ProverOptions } from "../run-prover.ts";
import type { CircuitSignals } from "./signals.ts";

const compileFailure = "The circuit does not compile: ";

/** Compiles the circuit if it is not cached. @throws ProverError */
export async function describeCircuit(
  circuit: CustomCircuit,
  options: ProverOptions = {},
): Promise<CircuitSignals> {
  try {
    return await runProver({ ...textOf(circuit), task: { kind: "describe" } }, options);
  } catch (error) {
    if (!(error instanceof Error && error.message.startsWith(compileFailure))) throw error;
    const said = stripVTControlCharacters(error.message.slice(compileFailure.length));
    throw new ProverError("CIRCUIT_INVALID", { reason: `circom reports\n${said.trim()}` });
  }
}

/** Makes a new pair of keys from fresh secrets, for a circuit that compiles. @throws ProverError */
export function setUpCircuit(
  circuit: CustomCircuit,
  options: ProverOptions = {},
): Promise<PreparedKey> {
  return runProver({ ...textOf(circuit), task: { kind: "setup" } }, options);
}

function textOf({ name, sources }: CustomCircuit): CircuitText {
  return { label: name, sources, expected: undefined };
}
