import * as fs from "node:fs";
import { join, resolve } from "node:path";
import { equalBytes, textFromBytes } from "@pyralog/chain/base";
import type { RegisteredCircuit } from "@pyralog/circuits/compute-wires";
import * as prover from "@pyralog/circuits/prover";
import { canonicalKey, inOrder, type Proof, type Proving, type Values } from "#circuits";
import { CommandError, sayingStages, usage, type CallContext } from "#context";
import { parseJson, readInputFile } from "#files";

export interface LocalCircuit {
  readonly circuit: prover.CustomCircuit;
  readonly signals: prover.CircuitSignals;
  readonly provingKey: string;
  /** The verification key, parsed but not checked. */
  readonly keyJson: unknown;
}

export const folderNames = {
  sources: "circuit",
  proving: "proving-key.zkey",
  key: "verification-key.json",
};

export function keyFileIn(folder: string): string {
  const missing = Object.values(folderNames).find((name) => !fs.existsSync(join(folder, name)));
  if (missing === undefined) return join(folder, folderNames.key);
  throw usage(
    `${folder} is not a circuit's folder: it has no ${missing}. ` +
      "Make one with `pyralog proof setup FILE.circom --output FOLDER`, or finalize its ceremony",
  );
}

export async function openFolder(context: CallContext, folder: string): Promise<LocalCircuit> {
  const keyFile = keyFileIn(folder);
  const keyJson = parseJson(readInputFile(keyFile), keyFile);
  const circuit = prover.readCustomCircuit(join(folder, folderNames.sources, "main.circom"));
  const signals = await prover.describeCircuit(circuit, { progress: sayingStages(context) });
  return { circuit, signals, provingKey: resolve(folder, folderNames.proving), keyJson };
}

export function registeredKey({ circuit }: RegisteredCircuit): unknown {
  return parseJson(textFromBytes(circuit.verificationKey).replace(/^\uFEFF/, ""), "the key");
}

/** @throws CommandError `USAGE` for a wrong input, `PROOF_FAILED` */
export async function proveWith(
  context: CallContext,
  { local, values }: { readonly local: LocalCircuit; readonly values: Values },
): Promise<Proof> {
  const { circuit, signals, provingKey } = local;
  inOrder(values, [...signals.publicInputs, ...signals.privateInputs]);
  try {
    const key = { hash: await prover.hashOfFile(provingKey), locations: [provingKey] };
    const order = { circuit, input: Object.fromEntries(values) };
    const proved = await prover.proveCircuit(order, { key, progress: sayingStages(context) });
    return { proof: proved.proof, signals: proved.publicInputs };
  } catch (cause) {
    if (!(cause instanceof Error)) throw cause;
    const isFalse = cause instanceof prover.ProverError && cause.code === "PROOF_INVALID";
    const reason = isFalse ? `${provingKey} is not the key of these sources` : cause.message;
    throw new CommandError({
      code: "PROOF_FAILED",
      message: `there is no proof. ${reason}`,
      cause,
    });
  }
}

/** @throws CommandError `USAGE` */
export function assertRegistered(
  local: LocalCircuit,
  { registered, path }: { readonly registered: RegisteredCircuit; readonly path: string },
): void {
  const { id, circuit } = registered;
  const key = canonicalKey(registeredKey(registered));
  if (!equalBytes(canonicalKey(local.keyJson), key)) {
    throw usage(`${path} has other keys than circuit ${id}; each setup makes new ones`);
  }
  const { outputs, publicInputs } = local.signals;
  if ([outputs, publicInputs].join(";") !== [circuit.outputs, circuit.inputs].join(";")) {
    throw usage(`the sources in ${path} name other public signals than circuit ${id}`);
  }
}

export function provingOf(context: CallContext, local: LocalCircuit): Proving {
  const { privateInputs } = local.signals;
  return { privateInputs, prove: (values) => proveWith(context, { local, values }) };
}
