/**
 * Frees the space of deleted files in small steps, one file at a time. A file system that discards
 * freed blocks stalls the disk for 0.5 ms per MiB or more, and with it each put.
 */
import type { FileHandle } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import type { Clock } from "#ports";
import { systemClock } from "./system.ts";

export const freeingLimits = Object.freeze({
  stepBytes: 2 * 1024 * 1024,
  pauseMsMin: 4,
  pauseMsMax: 500,
  /** A pause is so many times as long as its step, so that a busy disk is left alone. */
  pauseRatio: 6,
  /** A file that was deleted this long ago gets the shortest pauses, so no backlog builds up. */
  patienceMs: 20_000,
});

interface Time {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly pause: (ms: number) => Promise<void>;
}

const systemTime: Time = { clock: systemClock, pause: sleep };

const ignored = (): undefined => undefined;

export class FreeingQueue {
  readonly #time: Time;
  #freed: Promise<void> = Promise.resolve();
  #isHurried = false;

  constructor(time: Time = systemTime) {
    this.#time = time;
  }

  /** Takes over a file whose deletion is durable. One that still has a name is only closed. */
  add(file: FileHandle): void {
    const patientUntilMs = this.#time.clock.monotonicMs() + freeingLimits.patienceMs;
    this.#freed = this.#freed
      .then(() => this.#shrink(file, patientUntilMs))
      // No failure matters, since closing the file frees the rest at once.
      .catch(ignored)
      .then(() => file.close())
      .catch(ignored);
  }

  /** Resolves when the files added so far take no space. */
  freed(): Promise<void> {
    return this.#freed;
  }

  /** Frees every file at once from now on. */
  hurry(): void {
    this.#isHurried = true;
  }

  async #shrink(file: FileHandle, patientUntilMs: number): Promise<void> {
    const { stepBytes, pauseMsMin, pauseMsMax, pauseRatio } = freeingLimits;
    const { clock, pause } = this.#time;
    const { size, nlink } = await file.stat();
    if (nlink > 0) return;
    for (let left = size - stepBytes; left > 0 && !this.#isHurried; left -= stepBytes) {
      const startMs = clock.monotonicMs();
      await file.truncate(left);
      const endMs = clock.monotonicMs();
      const pauseMs = endMs < patientUntilMs ? (endMs - startMs) * pauseRatio : 0;
      await pause(Math.min(Math.max(pauseMs, pauseMsMin), pauseMsMax));
    }
  }
}
