import { readFileSync } from "node:fs";
import { groth16 } from "snarkjs";
import { hexFromBytes } from "@pyralog/chain/base";
import { proofFrom } from "../prover/proof-from.ts";

const keyFile = new URL("../../keys/rollup-3-development.json", import.meta.url);

/** snarkjs's verdict under the committed development key. Call `endCurve` afterwards. */
export function snarkjsAccepts(proof: Uint8Array, inputs: readonly bigint[]): Promise<boolean> {
  const key = JSON.parse(readFileSync(keyFile, "utf8"));
  return groth16.verify(key, inputs.map(String), proofFrom(hexFromBytes(proof)));
}
