/** `pyralog proof prove|verify`. With a folder or a key file, neither needs a node. */
import { fromBigEndian } from "@pyralog/chain/base";
import { proverSignal } from "@pyralog/circuits/compute-wires";
import { createVerifier } from "@pyralog/circuits/verifier";
import { keyFileIn, openFolder, proveWith, registeredKey } from "@pyralog/sdk/circuit-files";
import { checkedKey, fetchCircuit, named } from "@pyralog/sdk/circuits";
import { CommandError, usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import * as folders from "./circuit-folder.ts";
import { warnOfRevealed } from "./front-running.ts";
import { namedText, readJson, readValues } from "./input-files.ts";
import { isId } from "./queries.ts";
import { withRecords } from "./records.ts";
import { readProof, writeProof, type ProofFiles } from "./snarkjs-files.ts";

export async function proveCircuit(
  context: Context,
  asked: {
    /** An id, or a folder. */
    readonly circuit: string;
    readonly folder: string | undefined;
    readonly input: string;
    readonly output: string;
  },
): Promise<void> {
  if (context.options.dryRun === true) throw usage("this command has no dry run; omit --dry-run");
  const { circuit, folder } = asked;
  if (!isId(circuit) && folder !== undefined) throw usage("--circuit goes with a circuit's number");
  const given = new Map(readValues(asked.input));
  const registered = isId(circuit) ? await fetchCircuit(context.rpc, BigInt(circuit)) : undefined;
  const local = await (registered === undefined
    ? openFolder(context, circuit)
    : folders.requireLocal(context, { registered, folder }));
  const { signals } = local;
  if (signals.publicInputs.includes(proverSignal) && !given.has(proverSignal)) {
    given.set(proverSignal, [fromBigEndian(context.keystore.show(context.fromName()).address)]);
  }
  const values = await withRecords(context, { signals, values: given });
  const proof = await proveWith(context, { local, values });
  warnOfRevealed(context, { signals, given, proof });
  const files = writeProof(proof, asked.output);
  const outputs = named(signals.outputs, proof.signals);
  context.output.answer({
    json: { ...files, outputs, publicSignals: proof.signals.map(String) },
    text: `Wrote ${files.proof} and ${files.public}.\n${namedText(outputs)}`.trim(),
  });
}

/** @throws CommandError `PROOF_FALSE` */
export async function verifyProof(
  context: Context,
  asked: ProofFiles & { readonly circuit: string },
): Promise<void> {
  const { circuit } = asked;
  const { proof, signals: inputs } = readProof(asked);
  const registered = isId(circuit) ? await fetchCircuit(context.rpc, BigInt(circuit)) : undefined;
  const json =
    registered === undefined
      ? readJson(folders.isFolder(circuit) ? keyFileIn(circuit) : circuit)
      : registeredKey(registered);
  const key = checkedKey(json, circuit);
  const verifier = await createVerifier(new Map([[circuit, key]]));
  const fault = await verifier.faultOf({ key: circuit, inputs, proof });
  if (fault !== undefined) {
    const reason =
      fault === "INPUT_COUNT"
        ? `the key has ${key.ic.length - 1} public signals, and ${asked.public} ${inputs.length}`
        : `it does not hold for this key and these public signals (${fault})`;
    throw new CommandError({ code: "PROOF_FALSE", message: `the proof is invalid: ${reason}` });
  }
  const names = registered
    ? [...registered.circuit.outputs, ...registered.circuit.inputs]
    : inputs.map((_, at) => `public[${at}]`);
  const signals = named(names, inputs);
  context.output.answer({
    json: { valid: true, signals },
    text: `The proof is valid.\n${namedText(signals)}`,
  });
}
