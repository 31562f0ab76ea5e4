import { sequencerLimits } from "./limits.ts";

/** The last failure of one activity, and when to try again. */
export class Backoff {
  /** Undefined after a success. */
  reason: string | undefined;
  #delayMs = 0;
  #retryMs = 0;

  isDue(nowMs: number): boolean {
    return nowMs >= this.#retryMs;
  }

  fail(reason: string, nowMs: number): void {
    const { retryMsMin, retryMsMax } = sequencerLimits;
    this.reason = reason;
    this.#delayMs = Math.min(Math.max(2 * this.#delayMs, retryMsMin), retryMsMax);
    this.#retryMs = nowMs + this.#delayMs;
  }

  clear(): void {
    this.reason = undefined;
    this.#delayMs = 0;
    this.#retryMs = 0;
  }
}
