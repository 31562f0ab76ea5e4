/** Makes one proof, and tells what this process had used before the prover began. */
import { readFileSync } from "node:fs";
import { deserialize } from "node:v8";
import type { CircuitInput } from "../../../circuits/src/prover/circuit.ts";
import type { ProvingFiles } from "../../../circuits/src/prover/proving-files.ts";

export interface Order {
  readonly input: CircuitInput;
  readonly files: ProvingFiles;
}

const [path = "", prover = ""] = process.argv.slice(2);
const { input, files }: Order = deserialize(readFileSync(path));

async function snarkjs(): Promise<() => Promise<unknown>> {
  const { groth16, wtns } = await import("snarkjs");
  const witness = { type: "mem" } as const;
  await wtns.calculate(input, { type: "mem", data: readFileSync(files.witness.path) }, witness);
  // Its cheapest way: threads cost it more CPU.
  return () => groth16.prove(files.provingKey.path, witness, undefined, { singleThread: true });
}

async function ours(): Promise<() => Promise<unknown>> {
  const { hashOfFile } = await import("../../../circuits/src/prover/key-cache.ts");
  const { proveWitness } = await import("../../../circuits/src/prover/prove-input.ts");
  const { readProverSettings } = await import("../../../circuits/src/prover/settings.ts");
  const { calculateWitness } = await import("../../../circuits/src/prover/witness.ts");
  for (const file of [files.witness, files.provingKey]) await hashOfFile(file.path);
  const witness = calculateWitness(new WebAssembly.Module(readFileSync(files.witness.path)), input);
  const settings = { ...readProverSettings(), prover };
  return () => proveWitness(witness, { files, settings, see() {} });
}

const prove = await (prover === "snarkjs" ? snarkjs() : ours());
const { user, system } = process.cpuUsage();
await prove();
const used = { before: (user + system) / 1e6, memoryKib: process.resourceUsage().maxRSS };
process.stdout.write(`${JSON.stringify(used)}\n`, () => process.exit(0));
