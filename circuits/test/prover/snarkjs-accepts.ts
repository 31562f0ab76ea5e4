import { groth16 } from "snarkjs";
import type { Proved } from "../../src/prover/prove-input.ts";
import { proofFrom } from "./proof-from.ts";

/** Leaves threads running until `endCurve`. */
export function snarkjsAccepts(keyJson: string, { proof, publicInputs }: Proved): Promise<boolean> {
  const parsed = proofFrom(Buffer.from(proof).toString("hex"));
  return groth16.verify(JSON.parse(keyJson), publicInputs.map(String), parsed);
}
