/**
 * Remembers how slow the log's syncs have been. A disk behind a write cache takes bulk writes
 * quickly and stalls many seconds later, for longer the more it has taken. So one slow sync must
 * slow background work down for a long time.
 */
import type { Clock } from "#ports";

export const slowSyncLimits = Object.freeze({
  /** After a sync that takes n times as long, background work takes n² times as long. */
  syncMsUsual: 40,
  slowdownMax: 6,
  halfLifeMs: 60_000,
});

export class SlowSyncs {
  readonly #clock: Pick<Clock, "monotonicMs">;
  #worst = { ratio: 1, atMs: 0 };

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  /** How many times as long background work should take: from 1 to `slowdownMax`. */
  get slowdown(): number {
    const { ratio, atMs } = this.#worst;
    const halvings = (this.#clock.monotonicMs() - atMs) / slowSyncLimits.halfLifeMs;
    return Math.max(1, ratio / 2 ** halvings);
  }

  note(syncMs: number): void {
    const { syncMsUsual, slowdownMax } = slowSyncLimits;
    const ratio = Math.min((syncMs / syncMsUsual) ** 2, slowdownMax);
    if (ratio <= 1 || ratio <= this.slowdown) return;
    this.#worst = { ratio, atMs: this.#clock.monotonicMs() };
  }
}
