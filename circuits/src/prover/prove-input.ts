/** Makes one proof in this process, with the native prover if there is one, and verifies it. */
import { readFile } from "node:fs/promises";
import { proofHolds } from "./check-proof.ts";
import type { CircuitInput } from "./circuit.ts";
import { readKeyHeader } from "./key-header.ts";
import { findNativeProver, proveWithNative } from "./native-prover.ts";
import { ProverError } from "./prover-error.ts";
import type { ProvingFiles } from "./proving-files.ts";
import { fieldBytes, readField, viewOf } from "./sections.ts";
import type { ProverSettings } from "./settings.ts";
import type { ProofJob } from "./wasm/wasm-prover.ts";
import { calculateWitness } from "./witness.ts";

export interface Proved {
  /** 256 bytes: A, B and C as in EIP-197. */
  readonly proof: Uint8Array;
  /** The circuit's outputs, then its public inputs. */
  readonly publicInputs: readonly bigint[];
  readonly prover: "native" | "wasm";
}

interface Means {
  readonly files: ProvingFiles;
  readonly settings: ProverSettings;
  readonly see: (stage: string, done: number) => void;
}

/** @throws ProverError */
export async function proveInput(input: CircuitInput, means: Means): Promise<Proved> {
  means.see("Proving", 0);
  const program = new WebAssembly.Module(await readFile(means.files.witness.path));
  return proveWitness(calculateWitness(program, input), means);
}

/** @throws ProverError */
export async function proveWitness(witness: Uint8Array, means: Means): Promise<Proved> {
  const { files, settings, see } = means;
  const { path } = files.provingKey;
  const header = await readKeyHeader(path);
  if (header.signals * fieldBytes !== witness.length) {
    throw new ProverError("PROOF_INVALID", { reason: "the key has another number of signals" });
  }
  const publicInputs = Array.from({ length: header.publicSignals }, (_, index) =>
    readField(viewOf(witness), (index + 1) * fieldBytes),
  );
  const verified = (proof: Uint8Array, prover: Proved["prover"]): Proved => {
    if (proofHolds(proof, { header, inputs: publicInputs })) return { proof, publicInputs, prover };
    throw new ProverError("PROOF_INVALID", { reason: `the ${prover} prover's result is false` });
  };
  const { threads } = settings;
  const job: ProofJob = { path, header, witness, threads, see: (done) => see("Proving", done) };
  const native = findNativeProver(settings);
  if (native !== undefined) {
    try {
      return verified(await proveWithNative(native, job), "native");
    } catch (error) {
      if (!(error instanceof ProverError) || settings.prover !== "auto") throw error;
      see("The native prover failed (run `pyralog prover build`); using WebAssembly", 0);
    }
  }
  const { proveWithWasm } = await import("./wasm/wasm-prover.ts");
  return verified(await proveWithWasm(job), "wasm");
}
