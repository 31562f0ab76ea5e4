/** `load-prover.ts` for browsers, which fetch the two files that Node would build or load. */
import { joinSplitProgramHash, proveInWorker } from "@pyralog/circuits/prover/browser";
import type { Prover } from "#context";
import { fetchChecked } from "./fetch-checked.ts";

const prover: Prover = {
  async prove(split, { key, folder, provingFiles = "/proving/", progress }) {
    if (key === undefined) throw new Error("This chain names no proving key, so use the CLI.");
    const urlOf = (name: string): string => `${provingFiles.replace(/\/$/, "")}/${name}`;
    const program = await fetchChecked({
      folder,
      hash: joinSplitProgramHash,
      urls: [urlOf(`${joinSplitProgramHash}.wasm`)],
      see: (done) => progress({ stage: "Loading the circuit", done }),
    });
    const provingKey = await fetchChecked({
      folder,
      hash: key.hash,
      urls: [urlOf(`${key.hash}.zkey`), ...(key.locations ?? [])],
      see: (done) => progress({ stage: "Loading the proving key", done }),
    });
    const see = (done: number): void => progress({ stage: "Proving", done });
    see(0);
    return proveInWorker(split, { program, provingKey, see });
  },
};

export function loadProver(): Promise<Prover> {
  return Promise.resolve(prover);
}
