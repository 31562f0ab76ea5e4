/**
 * Proves steps and all that they depend on. Each proof is saved as it is made, under the hash of
 * its claim, and is verified before it is used again. So work resumes after any interruption.
 */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { ProverError, readProverSettings } from "#prover";
import {
  encodeStatement,
  holds,
  proveRequest,
  resultOf,
  TotalsError,
  type Claim,
  type Step,
  type Totals,
} from "#totals";
import { nativeBackend, wasmBackend, type Backend } from "./backend.ts";
import { findTotalsProver } from "./native.ts";
import { writeWhole } from "./write-whole.ts";

export interface ProvingProgress {
  /** Proofs made, those of an earlier run included. */
  readonly done: number;
  readonly total: number;
  readonly prover: "native" | "wasm";
}

export interface StepOptions {
  /** Holds the finished proofs. */
  readonly folder: string;
  /** Called before the first proof and after each. */
  readonly progress?: ((progress: ProvingProgress) => void) | undefined;
}

type Work = StepOptions & { readonly steps: readonly Step[] };
type Proved = Claim & { readonly proof: Uint8Array };
type Unproved = Extract<Step, { readonly children: unknown }>;

/** Returns the claims with their proofs, which have been verified. @throws TotalsError */
export async function proveSteps(totals: Totals, work: Work): Promise<readonly Proved[]> {
  try {
    return await proveAll(totals, work);
  } catch (error) {
    if (!(error instanceof Error && "syscall" in error)) throw error;
    const reason = `proofs cannot be kept in ${work.folder} (${error.message})`;
    throw new TotalsError("PROOF_FAILED", `${reason}; fix that, and repeat the command to resume`);
  }
}

async function proveAll(
  totals: Totals,
  { steps, folder, progress }: Work,
): Promise<readonly Proved[]> {
  const proofOf = (step: Step): Uint8Array =>
    "proof" in step ? step.proof : readFileSync(savedPath(folder, step));
  const isSaved = (step: Step): boolean =>
    existsSync(savedPath(folder, step)) && holds(totals, { ...step, proof: proofOf(step) });
  const prove = async (backend: Backend, step: Unproved): Promise<void> => {
    const { level, children } = step;
    const asked = {
      keys: totals.keys,
      level,
      inputs: step.inputs(),
      proofs: children.map(proofOf),
    };
    const proof = resultOf(await backend.answer(proveRequest(asked)));
    if (!holds(totals, { ...step, proof })) {
      throw new TotalsError("PROOF_FAILED", "the prover made a proof that is not valid");
    }
    writeWhole(savedPath(folder, step), { content: proof, mode: 0o600 });
    for (const child of children) rmSync(savedPath(folder, child), { force: true });
  };
  // Level by level, because the prover keeps one circuit.
  const left = unprovedOf(steps, isSaved).toSorted((one, other) => one.level - other.level);
  const total = unprovedOf(steps, () => false).length;
  if (left.length > 0) {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const { prover, backend } = openBackend(totals);
    try {
      let done = total - left.length;
      progress?.({ done, total, prover });
      for (const step of left) {
        await prove(backend, step);
        progress?.({ done: ++done, total, prover });
      }
    } finally {
      backend.close();
    }
  }
  return steps.map((step) => {
    const { level, digest, first, count, sum } = step;
    return { level, digest, first, count, sum, proof: proofOf(step) };
  });
}

export function savedPath(folder: string, claim: Claim): string {
  const hash = createHash("sha256").update(encodeStatement(claim)).digest("hex");
  return join(folder, `${claim.level}-${hash}`);
}

function unprovedOf(steps: readonly Step[], isSaved: (step: Step) => boolean): readonly Unproved[] {
  return steps.flatMap((step) =>
    "proof" in step || isSaved(step) ? [] : [...unprovedOf(step.children, isSaved), step],
  );
}

function openBackend({ module }: Totals): Pick<ProvingProgress, "prover"> & { backend: Backend } {
  const settings = readProverSettings();
  const program = findTotalsProver(settings);
  if (program === undefined && settings.prover === "native") {
    const reason = "there is none for totals. Build it with `pyralog prover build totals`";
    throw new ProverError("NATIVE_PROVER_FAILED", { reason });
  }
  return program === undefined
    ? { prover: "wasm", backend: wasmBackend(module) }
    : { prover: "native", backend: nativeBackend(program, settings.threads) };
}
