/** The two ways in which a rollup is proved, and the choice between them. */
import { starkKeyId } from "#stark";

export type ProofSystem = "groth16" | "stark";

/** Measured on circom/rollup.circom; the header's hash adds less than one more operation. */
const constraintsPerOperation = 17_962;
const groth16ConstraintsEnd = 100_000;

export function systemOf({ keyId }: { readonly keyId: string }): ProofSystem {
  return keyId === starkKeyId ? "stark" : "groth16";
}

/** No name means Groth16, as before there was a choice. Returns undefined for an unknown one. */
export function chooseSystem(name: string, batchSize: number): ProofSystem | undefined {
  if (name === "" || name === "groth16") return "groth16";
  if (name === "stark") return name;
  if (name !== "auto") return undefined;
  return batchSize * constraintsPerOperation < groth16ConstraintsEnd ? "groth16" : "stark";
}
