/** snarkjs's `verification_key.json`, `proof.json` and `public.json`. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fromBigEndian } from "@pyralog/chain/base";
import { proofFromJson, type Proof } from "@pyralog/sdk/circuits";
import { usage } from "@pyralog/sdk/context";
import { readJson } from "./input-files.ts";

export interface ProofFiles {
  readonly proof: string;
  readonly public: string;
}

/** @throws CommandError `USAGE` */
export function readProof(files: ProofFiles): Proof {
  const [proof, publicSignals] = [files.proof, files.public].map(readJson);
  return proofFromJson({ proof, publicSignals }, files);
}

export function writeProof({ proof, signals }: Proof, folder: string): ProofFiles {
  const [ax, ay, bx1, bx0, by1, by0, cx, cy] = Array.from({ length: 8 }, (_, at) =>
    String(fromBigEndian(proof.subarray(32 * at, 32 * (at + 1)))),
  );
  const json = {
    pi_a: [ax, ay, "1"],
    pi_b: [
      [bx0, bx1],
      [by0, by1],
      ["1", "0"],
    ],
    pi_c: [cx, cy, "1"],
    protocol: "groth16",
    curve: "bn128",
  };
  const files = { proof: join(folder, "proof.json"), public: join(folder, "public.json") };
  writing(folder, () => {
    mkdirSync(folder, { recursive: true });
    writeFileSync(files.proof, `${JSON.stringify(json, null, 1)}\n`);
    writeFileSync(files.public, `${JSON.stringify(signals.map(String), null, 1)}\n`);
  });
  return files;
}

/** @throws CommandError `USAGE` */
export function writing(path: string, write: () => void): void {
  try {
    write();
  } catch (error) {
    if (!(error instanceof Error && "syscall" in error)) throw error;
    throw usage(`${path} cannot be written: ${error.message}`);
  }
}
