/**
 * Any message that is due at a bucket's takeover may have crashed the last owner, so its attempt is
 * recorded before it runs. The more crashes it has seen, the fewer suspects run beside it; only a
 * message that crashed a worker alone becomes a dead letter.
 */
import type { Mail } from "./layout.ts";
import { actorLimits } from "./limits.ts";

export const interrupted = "the worker ended while the handler ran";

const capacity = actorLimits.buckets * actorLimits.turnsMax;

export class Suspects {
  readonly #attemptsMax: number;
  readonly #waiting: { readonly weight: number; readonly admit: () => void }[] = [];
  #free = capacity;

  constructor(attemptsMax: number) {
    this.#attemptsMax = attemptsMax;
  }

  /** Runs the work once there is capacity, in arrival order. */
  async run(mail: Mail, work: () => Promise<void>): Promise<void> {
    const weight = this.#weightOf(mail);
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#waiting.push({ weight, admit: resolve });
    this.#admit();
    await promise;
    try {
      await work();
    } finally {
      this.#free += weight;
      this.#admit();
    }
  }

  #weightOf({ attempts = 0, error }: Mail): number {
    if (attempts + 1 >= this.#attemptsMax) return capacity;
    if (error !== interrupted) return 1;
    return attempts === 1 ? capacity / actorLimits.interruptedMax : capacity;
  }

  #admit(): void {
    for (let [next] = this.#waiting; next !== undefined; [next] = this.#waiting) {
      if (next.weight > this.#free) return;
      this.#free -= next.weight;
      this.#waiting.shift();
      next.admit();
    }
  }
}
