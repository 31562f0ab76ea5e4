/** Runs queries in order of arrival. PostgreSQL's clients expect to wait, not to retry. */
import { postgresLimits as limits } from "./limits.ts";
import { PostgresError } from "./postgres-error.ts";

export class QueryQueue {
  /** Bounded, because a session has one query at a time. */
  readonly #waiting = new Set<() => void>();
  #free: number;

  constructor(runningMax: number) {
    this.#free = runningMax;
  }

  /** @throws PostgresError, the signal's reason, or what the work throws */
  async run<Value>(work: () => Promise<Value>, signal: AbortSignal): Promise<Value> {
    signal.throwIfAborted();
    if (this.#free > 0) this.#free--;
    else await this.#turn(signal);
    try {
      return await work();
    } finally {
      const [next] = this.#waiting;
      if (next === undefined) this.#free++;
      else next();
    }
  }

  #turn(signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const leave = (error?: unknown): void => {
        clearTimeout(timer);
        signal.removeEventListener("abort", abort);
        this.#waiting.delete(leave);
        if (error === undefined) resolve();
        else reject(error);
      };
      const abort = (): void => leave(signal.reason);
      const timer = setTimeout(() => leave(busy()), limits.waitMsMax);
      signal.addEventListener("abort", abort);
      this.#waiting.add(leave);
    });
  }
}

function busy(): PostgresError {
  const message = `the query has waited ${limits.waitMsMax / 1000} s behind others; try again`;
  return new PostgresError("insufficientResources", message);
}
