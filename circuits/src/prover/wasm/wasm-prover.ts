/** The default prover: Groth16 in WebAssembly, spread over worker threads. */
import { readSection } from "../key-header.ts";
import { startCurveThreads } from "./curve-threads.ts";
import { groth16, provingSections, type Groth16Job } from "./groth16.ts";

export interface ProofJob extends Pick<Groth16Job, "header" | "witness" | "threads" | "see"> {
  readonly path: string;
}

export async function proveWithWasm(job: ProofJob): Promise<Uint8Array> {
  const { curve, pool } = await startCurveThreads(job.threads);
  try {
    const sections = await Promise.all(provingSections.map((id) => readSection(job.path, { id })));
    return await groth16({ ...job, sections, curve, pool });
  } finally {
    await pool.close();
  }
}
