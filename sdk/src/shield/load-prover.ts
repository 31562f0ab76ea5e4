import type { Prover } from "#context";

export function loadProver(): Promise<Prover> {
  return import("@pyralog/circuits/prover");
}
