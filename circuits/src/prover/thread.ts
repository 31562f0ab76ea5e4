/**
 * A worker thread of the prover. It must not import ffjavascript or snarkjs, which take over every
 * thread they are loaded in: it instantiates the curve's WebAssembly itself.
 */
import { parentPort, workerData } from "node:worker_threads";
import { defined } from "@pyralog/chain/base";
import { FixedBase } from "./wasm/fixed-base.ts";
import { sumOfProducts } from "./wasm/point-sums.ts";
import { quotientOf } from "./wasm/quotient.ts";
import type { Job } from "./thread-pool.ts";
import { instantiate, type CurveProgram, type WasmCurve } from "./wasm/wasm-group.ts";

const port = defined(parentPort ?? undefined, "this is a worker thread");
const program: CurveProgram | undefined = workerData;
const tables: { G1?: FixedBase; G2?: FixedBase } = {};

/** A rejection ends the thread, which the pool reports. */
port.on("message", (job: Job) => void run(job).then((result) => port.postMessage(result)));

async function run(job: Job): Promise<Uint8Array> {
  switch (job.kind) {
    case "compile": {
      const { compileCircuit } = await import("./compile.ts");
      await compileCircuit(job.sources, job.folder);
      return new Uint8Array();
    }
    case "multiply":
      return (tables[job.group] ??= new FixedBase(
        instantiate(defined(program, "the pool has a curve")),
        job.group,
      )).multiply(job.scalars);
    case "sum":
      return sumOfProducts(shared(), job);
    case "quotient":
      return quotientOf(shared(), job);
  }
}

let curve: WasmCurve | undefined;

function shared(): WasmCurve {
  return (curve ??= instantiate(defined(program, "the pool has a curve")));
}
