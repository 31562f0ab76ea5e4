/**
 * Brings a bulk batch's index pages into every member's cache before the batch is proposed. Other
 * writes pass these reads, whereas they would wait for the same reads within the batch's entry.
 */
import { bytesFromLatin1, latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { nameFromSpan } from "#cluster/mvcc";
import type { Clock, Log, Timers } from "#ports";
import type { Asked } from "../peer-requests.ts";
import type { SavedState } from "../saved-state.ts";
import { pacingLimits, type Pacing } from "./pacing.ts";

interface Parts {
  readonly memberId: number;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Log;
  readonly state: Pick<SavedState, "machine" | "members">;
  readonly pacing: Pick<Pacing, "hasClients">;
  readonly ask: (to: number, asked: Asked) => Promise<bigint>;
}

/** So many reads make one turn of the event loop. Fewer are not worth a message. */
const readsPerTurn = 16;
/** More pages than this share of the cache would be evicted before their use. */
const cacheShare = 1 / 4;

export class ReadAhead {
  readonly #parts: Parts;
  /** Members that owe an answer, and are not waited for again until it comes or expires. */
  readonly #asked = new Set<number>();
  /** The batch that came last. Batches keep their order. */
  #last: Promise<void> | undefined;
  #isClosed = false;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Resolves when the batch may be proposed, at the latest after `readAheadMsMax`. */
  async prepare(batch: etcd.BulkBatch): Promise<void> {
    const { pacing, clock } = this.#parts;
    if (!pacing.hasClients && this.#last === undefined) return;
    const endMs = clock.monotonicMs() + pacingLimits.readAheadMsMax;
    const prepare = async (before: Promise<void> | undefined): Promise<void> => {
      await before;
      if (!pacing.hasClients) return;
      const uncached = await this.#read(keysOf(etcd.PackedBatch.from(batch)), endMs);
      if (uncached.length >= readsPerTurn) await this.#askOthers(uncached, endMs);
    };
    const prepared = prepare(this.#last);
    this.#last = prepared;
    await prepared;
    if (this.#last === prepared) this.#last = undefined;
  }

  /** For another member's batch. */
  async answer(keys: readonly Uint8Array[]): Promise<void> {
    const endMs = this.#parts.clock.monotonicMs() + pacingLimits.readAheadMsMax;
    await this.#read(
      keys.map((key) => latin1FromBytes(key)),
      endMs,
    );
  }

  close(): void {
    this.#isClosed = true;
  }

  /** Returns one key for each page that it had to read. */
  async #read(keys: Iterable<string>, endMs: number): Promise<readonly string[]> {
    const { state, timers, clock, log } = this.#parts;
    const { bytesMax, pageBytes } = state.machine.storage.cache;
    const uncached: string[] = [];
    try {
      for (const key of keys) {
        if (this.#isClosed || uncached.length * pageBytes >= bytesMax * cacheShare) break;
        if (!state.machine.readAhead(key) || uncached.push(key) % readsPerTurn > 0) continue;
        await timers.pause();
        if (clock.monotonicMs() >= endMs) break;
      }
    } catch (error) {
      // Applying the batch makes the same read, and deals with its failure.
      log.write("warn", "reading ahead of a batch failed", { err: error });
    }
    return uncached;
  }

  async #askOthers(names: readonly string[], endMs: number): Promise<void> {
    const { state, memberId, timers, clock, ask } = this.#parts;
    const leftMs = endMs - clock.monotonicMs();
    if (this.#isClosed || leftMs <= 0) return;
    const readAhead = { keys: names.map((name) => bytesFromLatin1(name)) };
    const answers = state.members.list().flatMap(({ id, isLearner }) => {
      const member = Number(id);
      if (member === memberId || isLearner || this.#asked.has(member)) return [];
      this.#asked.add(member);
      return ask(member, { readAhead }).finally(() => this.#asked.delete(member));
    });
    const late = Promise.withResolvers<void>();
    const cancel = timers.after(leftMs, late.resolve);
    await Promise.race([Promise.allSettled(answers), late.promise]);
    cancel();
  }
}

function* keysOf(batch: etcd.PackedBatch): Generator<string, undefined> {
  for (let put = 0; put < batch.count; put++) yield nameFromSpan(batch.key(put));
}
