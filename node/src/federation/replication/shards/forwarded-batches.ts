/**
 * Paces the bulk batches that other shards forward to this member, and reads ahead of them, as for
 * a stream of its own. They keep their order of arrival.
 */
import { etcd } from "@pyralog/chain/codec";
import { linkLimits } from "../limits.ts";
import type { Parts } from "../parts.ts";

/** With the callback that `pacing.admit` gives, unless the batch goes ahead without it. */
type Admit = (prepared: (() => void) | undefined) => void;

export class ForwardedBatches {
  readonly #parts: Parts;
  /** In the order of arrival. */
  readonly #waiting = new Set<Admit>();
  #sending = 0;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Calls `write` in the batch's turn, or after `pacedMsMax`, before its sender gives up. */
  async receive<Value>(batch: etcd.BulkBatch, write: () => Promise<Value>): Promise<Value> {
    const written = Promise.withResolvers<void>();
    try {
      const prepared = await this.#turn(etcd.PackedBatch.from(batch).count, written.promise);
      await this.#parts.member.readAhead?.prepare(batch);
      prepared?.();
      return await write();
    } finally {
      written.resolve();
    }
  }

  /**
   * Runs the call that forwards one of this member's batches, which occupies its pacing meanwhile.
   * So no batch is held back until then: two members could otherwise wait for each other.
   */
  async send<Value>(call: () => Promise<Value>): Promise<Value> {
    this.#sending++;
    for (const admit of this.#waiting) admit(undefined);
    try {
      return await call();
    } finally {
      this.#sending--;
    }
  }

  #turn(puts: number, written: Promise<void>): Promise<Parameters<Admit>[0]> {
    const { member, given } = this.#parts;
    const { pacing } = member;
    if (pacing === undefined || this.#sending > 0) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      const admit: Admit = (prepared) => {
        this.#waiting.delete(admit);
        cancel();
        resolve(prepared);
      };
      const cancel = given.timers.after(linkLimits.pacedMsMax, () => {
        // Timers that are due together may fire in any order.
        for (const earlier of this.#waiting) {
          earlier(undefined);
          if (earlier === admit) break;
        }
      });
      this.#waiting.add(admit);
      const occupy = (prepared: () => void): Promise<void> => {
        admit(prepared);
        return written;
      };
      this.#parts.spawn(pacing.admit(puts, occupy));
    });
  }
}
