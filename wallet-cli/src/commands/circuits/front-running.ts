/**
 * The `prover` input stops a copied proof, but not an attacker who reads the answer from a pending
 * claim's outputs and proves it again. So the wallet warns the circuit's author.
 */
import { proverSignal } from "@pyralog/circuits/compute-wires";
import type { CircuitSignals } from "@pyralog/circuits/prover";
import { sizesOf, type Proof, type Values } from "@pyralog/sdk/circuits";
import type { Context } from "../context.ts";

export function noteOutputs(
  { output }: Context,
  { outputs, inputs }: Readonly<Record<"outputs" | "inputs", readonly string[]>>,
): void {
  if (outputs.length === 0 || !inputs.includes(proverSignal)) return;
  const names = [...sizesOf(outputs).keys()].join(", ");
  output.say(
    `note: a claim shows its outputs (${names}) in the mempool. If the private inputs can be ` +
      "derived from them, anybody can prove again and take the bounty",
  );
}

/** Warns if an output equals a private input in `given`. 0 and 1 are ignored, as likely flags. */
export function warnOfRevealed(
  { output }: Context,
  {
    signals,
    given,
    proof,
  }: { readonly signals: CircuitSignals; readonly given: Values; readonly proof: Proof },
): void {
  if (!signals.publicInputs.includes(proverSignal)) return;
  const shown = new Set(
    proof.signals.slice(0, signals.outputs.length).filter((value) => value > 1n),
  );
  const revealed = [...sizesOf(signals.privateInputs).keys()].filter((name) =>
    (given.get(name) ?? []).some((value) => shown.has(value)),
  );
  if (revealed.length === 0) return;
  output.say(
    `warning: the outputs reveal the private input ${revealed.join(", ")}. Whoever sees the ` +
      "claim in the mempool may be able to prove it again, and take the bounty first",
  );
}
