/** Makes one proof in this thread from files in memory, and verifies it. */
import { proofHolds } from "../check-proof.ts";
import type { CircuitInput } from "../circuit.ts";
import { ProverError } from "../prover-error.ts";
import { fieldBytes, readField, sectionOf, viewOf } from "../sections.ts";
import { buildCurve } from "../wasm/build-curve.ts";
import { groth16, provingSections, type CurveJob } from "../wasm/groth16.ts";
import { keyHeaderOf } from "../wasm/key-points.ts";
import { sumOfProducts } from "../wasm/point-sums.ts";
import { quotientOf } from "../wasm/quotient.ts";
import { instantiate } from "../wasm/wasm-group.ts";
import { calculateWitness } from "../witness.ts";

export interface WorkerOrder {
  /** The witness generator. */
  readonly program: Uint8Array;
  readonly provingKey: Uint8Array;
  readonly input: CircuitInput;
}

export type WorkerAnswer =
  | { readonly kind: "progress"; readonly done: number }
  | { readonly kind: "proved"; readonly proof: Uint8Array }
  | { readonly kind: "failed"; readonly message: string };

/** @throws ProverError */
export async function proveHere(
  { program, provingKey, input }: WorkerOrder,
  see: (done: number) => void,
): Promise<Uint8Array> {
  const witness = calculateWitness(new WebAssembly.Module(program), input);
  const header = keyHeaderOf(sectionOf(provingKey, 2), sectionOf(provingKey, 3));
  if (header.signals * fieldBytes !== witness.length) {
    throw new ProverError("PROOF_INVALID", { reason: "the key has another number of signals" });
  }
  const { curve, program: curveProgram } = await buildCurve();
  const own = instantiate(curveProgram);
  const run = async (job: CurveJob): Promise<Uint8Array> => {
    // Each job is a task of its own, so that the last one's progress is reported before it.
    await new Promise((resolve) => {
      setTimeout(resolve);
    });
    return job.kind === "sum" ? sumOfProducts(own, job) : quotientOf(own, job);
  };
  // Copied, since a section may start at any byte, and is read in words.
  const sections = provingSections.map((id) => sectionOf(provingKey, id).slice());
  const proof = await groth16({ sections, header, witness, curve, pool: { run }, threads: 1, see });
  const inputs = Array.from({ length: header.publicSignals }, (_, index) =>
    readField(viewOf(witness), (index + 1) * fieldBytes),
  );
  if (proofHolds(proof, { header, inputs })) return proof;
  throw new ProverError("PROOF_INVALID", { reason: "the prover's result is false" });
}
