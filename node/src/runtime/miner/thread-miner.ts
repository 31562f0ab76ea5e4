/** The `Miner` port on a worker thread, which starts with the first job. */
import { Worker } from "node:worker_threads";
import type { Miner } from "#ports";

export type Job = NonNullable<Parameters<Miner["mine"]>[0]>;

export interface Order {
  readonly id: number;
  readonly job: Job | undefined;
}

export interface Found {
  readonly id: number;
  readonly nonce: bigint;
}

export class ThreadMiner implements Miner {
  readonly #failed: (error: unknown) => void;
  #thread: Worker | undefined;
  #id = 0;
  /** The current job and the one before, whose nonce may be on its way when it is replaced. */
  readonly #waiting = new Map<number, (nonce: bigint) => void>();

  constructor(failed: (error: unknown) => void) {
    this.#failed = failed;
  }

  mine(job: Job | undefined, found: (nonce: bigint) => void): void {
    const id = ++this.#id;
    this.#waiting.delete(id - 2);
    if (job === undefined) this.#waiting.clear();
    else {
      this.#waiting.set(id, found);
      this.#thread ??= this.#start();
    }
    // A view of a pooled buffer would be sent with all of that buffer.
    const order: Order = { id, job: job && { ...job, header: Uint8Array.from(job.header) } };
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- not a window
    this.#thread?.postMessage(order);
  }

  async stop(): Promise<void> {
    await this.#thread?.terminate();
  }

  #start(): Worker {
    return new Worker(new URL("./thread.ts", import.meta.url))
      .on("error", this.#failed)
      .on("message", ({ id, nonce }: Found) => this.#waiting.get(id)?.(nonce));
  }
}
