/** Proves a private transfer in a Web Worker, so that the page stays responsive. */
import { faultOf, type JoinSplit } from "@pyralog/circuits/notes";
import { ProverError } from "../prover-error.ts";
import { inputOf } from "../witness-input.ts";
import type { WorkerAnswer, WorkerOrder } from "./prove-here.ts";

/** SHA-256 of the join-split's witness generator, as in the manifest, which a page cannot read. */
export const joinSplitProgramHash =
  "05b08dbd7f5540a90b27569c50532f15bb74ae457114c6f3a0a42a92ef87c5d4";

declare const Worker: new (
  url: URL,
  options: { readonly type: "module" },
) => {
  addEventListener(event: "message", listener: (event: { data: WorkerAnswer }) => void): void;
  addEventListener(event: "error", listener: (event: { message?: string }) => void): void;
  postMessage(order: WorkerOrder, transfer: readonly never[]): void;
  terminate(): void;
};

/**
 * The caller has checked the hashes of both files. The worker ends with the proof, which frees its
 * memory and the secrets in it.
 * @returns 256 bytes, verified
 */
export async function proveInWorker(
  split: JoinSplit,
  { see, ...files }: Omit<WorkerOrder, "input"> & { readonly see: (done: number) => void },
): Promise<Uint8Array> {
  const fault = faultOf(split);
  if (fault !== undefined) throw new ProverError("STATEMENT_BROKEN", { fault });
  const worker = new Worker(new URL("./worker.ts", import.meta.url), { type: "module" });
  try {
    return await new Promise((resolve, reject) => {
      worker.addEventListener("error", ({ message = "it did not load" }) => {
        reject(new Error(`The prover's worker failed: ${message}.`));
      });
      worker.addEventListener("message", ({ data }) => {
        if (data.kind === "progress") see(data.done);
        else if (data.kind === "proved") resolve(data.proof);
        else reject(new Error(data.message));
      });
      worker.postMessage({ ...files, input: inputOf(split) }, []);
    });
  } finally {
    worker.terminate();
  }
}
