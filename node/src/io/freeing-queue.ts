/**
 * Frees the space of deleted files in small steps, one file at a time. A file system that discards
 * freed blocks stalls the disk for 0.5 ms per MiB or more, and with it each put.
 */
import type { FileHandle } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import type { Clock } from "#ports";
import { freeBytesUnder } from "./disk-space.ts";
import { systemClock } from "./system.ts";

export const freeingLimits = Object.freeze({
  stepBytes: 2 * 1024 * 1024,
  pauseMsMin: 4,
  pauseMsMax: 500,
  /** A pause is so many times as long as its step, so that a busy disk is left alone. */
  pauseRatio: 6,
  /** A file that was deleted this long ago gets the shortest pauses, so no backlog builds up. */
  patienceMs: 20_000,
  /** So does every file on a disk with less free space, where a backlog could raise an alarm. */
  freeBytesMin: 8 * 1024 ** 3,
});

interface System {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly pause: (ms: number) => Promise<void>;
  readonly freeBytesUnder: (path: string) => Promise<number>;
}

const realSystem: System = { clock: systemClock, pause: sleep, freeBytesUnder };

const ignored = (): undefined => undefined;

export class FreeingQueue {
  readonly #directory: string;
  readonly #system: System;
  #freed: Promise<void> = Promise.resolve();
  #isHurried = false;

  /** `directory` is on the files' disk. */
  constructor(directory: string, system: System = realSystem) {
    this.#directory = directory;
    this.#system = system;
  }

  /** Takes over a file whose deletion is durable. One that still has a name is only closed. */
  add(file: FileHandle): void {
    const patientUntilMs = this.#system.clock.monotonicMs() + freeingLimits.patienceMs;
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
    const { stepBytes, pauseMsMin, pauseMsMax, pauseRatio, freeBytesMin } = freeingLimits;
    const { clock, pause } = this.#system;
    const { size, nlink } = await file.stat();
    if (nlink > 0 || size <= stepBytes) return;
    const hasRoom = (await this.#system.freeBytesUnder(this.#directory)) >= freeBytesMin;
    for (let left = size - stepBytes; left > 0 && !this.#isHurried; left -= stepBytes) {
      const startMs = clock.monotonicMs();
      await file.truncate(left);
      const endMs = clock.monotonicMs();
      const pauseMs = hasRoom && endMs < patientUntilMs ? (endMs - startMs) * pauseRatio : 0;
      await pause(Math.min(Math.max(pauseMs, pauseMsMin), pauseMsMax));
    }
  }
}
