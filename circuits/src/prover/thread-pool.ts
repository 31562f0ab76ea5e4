/** Runs jobs on worker threads, in the order given. Threads start when there is work for them. */
import { Worker } from "node:worker_threads";
import type { CircuitSources } from "./circuit-sources.ts";
import type { CurveJob } from "./wasm/groth16.ts";
import type { CurveProgram } from "./wasm/wasm-group.ts";

export type Job =
  /** Leaves its results in `folder`. */
  | { readonly kind: "compile"; readonly sources: CircuitSources; readonly folder: string }
  | { readonly kind: "multiply"; readonly group: "G1" | "G2"; readonly scalars: readonly bigint[] }
  | CurveJob;

interface Task {
  readonly job: Job;
  readonly resolve: (result: Uint8Array) => void;
  readonly reject: (error: unknown) => void;
}

export class ThreadPool {
  readonly #size: number;
  readonly #program: CurveProgram | undefined;
  readonly #workers = new Map<Worker, Task | undefined>();
  readonly #waiting: Task[] = [];

  constructor(size: number, program?: CurveProgram) {
    this.#size = size;
    this.#program = program;
  }

  run(job: Job): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ job, resolve, reject });
      this.#dispatch();
    });
  }

  /** Jobs that are still open never settle. */
  async close(): Promise<void> {
    this.#waiting.length = 0;
    await Promise.all([...this.#workers.keys()].map((worker) => worker.terminate()));
  }

  #dispatch(): void {
    const [task] = this.#waiting;
    if (task === undefined) return;
    const [idle] = [...this.#workers].find(([, own]) => own === undefined) ?? [];
    const worker = idle ?? (this.#workers.size < this.#size ? this.#start() : undefined);
    if (worker === undefined) return;
    this.#workers.set(worker, this.#waiting.shift());
    worker.postMessage(task.job);
  }

  #start(): Worker {
    const entry = new URL("./thread.ts", import.meta.url);
    const worker = new Worker(entry, { workerData: this.#program, execArgv: [] });
    worker.on("message", (result: Uint8Array) => {
      this.#workers.get(worker)?.resolve(result);
      this.#workers.set(worker, undefined);
      this.#dispatch();
    });
    worker.on("error", (error) => {
      this.#workers.get(worker)?.reject(error);
      this.#workers.delete(worker);
      this.#dispatch();
    });
    return worker;
  }
}
