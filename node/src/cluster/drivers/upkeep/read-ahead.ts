/**
 * Brings a bulk batch's index pages into every member's cache before the batch is proposed. Other
 * writes pass these reads, whereas they would wait for the same reads within the batch's entry.
 * On a slow disk, the pages of a short entry are fetched while the log is synced.
 */
import { bytesFromLatin1, finish, latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { decodeLogEntry, firstTouched, nameFromSpan, type KeyRange } from "#cluster/mvcc";
import { entryType, type Entry } from "#cluster/raft";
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
/** A longer entry is not worth decoding twice. */
const entryBytesMax = 8 * 1024;
/** Fetched at one time. Clients' reads queue behind them, and an entry may never use its pages. */
const appendedKeysMax = 64;

export class ReadAhead {
  readonly #parts: Parts;
  /** Members that owe an answer, and are not waited for again until it comes or expires. */
  readonly #asked = new Set<number>();
  /** The batch that came last. Batches keep their order. */
  #last: Promise<void> | undefined;
  #appendedKeys = 0;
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

  /** Call with the entries that a log takes. Nothing waits for this. */
  appended(entries: readonly Entry[]): void {
    if (entries.length === 0 || !this.#parts.state.machine.reads.isPrefetchDue) return;
    this.#fetchAppended(entries).catch((error: unknown) => this.#failed(error));
  }

  close(): void {
    this.#isClosed = true;
  }

  /** Returns one key for each page that it had to read. */
  async #read(keys: readonly string[], endMs: number): Promise<readonly string[]> {
    const { state, timers, clock } = this.#parts;
    const { bytesMax, pageBytes } = state.machine.storage.cache;
    const uncached: string[] = [];
    try {
      for (let [at, pausedAt] = [0, 0]; at < keys.length; at += readsPerTurn) {
        if (this.#isClosed || uncached.length * pageBytes >= bytesMax * cacheShare) break;
        const [{ machine }, next] = [state, keys.slice(at, at + readsPerTurn)];
        if (!machine.reads.isPrefetchDue) {
          uncached.push(...next.filter((key) => machine.readAhead(key)));
        } else if (await this.#fetch(next.map((from) => ({ from, to: `${from}\0` })))) {
          uncached.push(...next);
        }
        if (uncached.length < pausedAt + readsPerTurn) continue;
        pausedAt = uncached.length;
        await timers.pause();
        if (clock.monotonicMs() >= endMs) break;
      }
    } catch (error) {
      this.#failed(error);
    }
    return uncached;
  }

  async #fetchAppended(entries: readonly Entry[]): Promise<void> {
    const room = appendedKeysMax - this.#appendedKeys;
    if (room <= 0) return;
    const ranges = firstTouched(shortRequestsOf(entries), room);
    this.#appendedKeys += ranges.length;
    try {
      await this.#fetch(ranges);
    } finally {
      this.#appendedKeys -= ranges.length;
    }
  }

  /** Returns whether any page had to be fetched. */
  async #fetch(ranges: readonly KeyRange[]): Promise<boolean> {
    let isCold = false;
    for (const fetched of this.#parts.state.machine.prefetch(ranges)) {
      await fetched;
      isCold = true;
      if (this.#isClosed) break;
    }
    return isCold;
  }

  /** Applying the entry makes the same read, and deals with its failure. */
  #failed(error: unknown): void {
    this.#parts.log.write("warn", "reading ahead of a batch failed", { err: error });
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

function keysOf(batch: etcd.PackedBatch): readonly string[] {
  return Array.from({ length: batch.count }, (_, put) => nameFromSpan(batch.key(put)));
}

/** @yields the requests of the first short entries */
function* shortRequestsOf(entries: readonly Entry[]): Generator<etcd.InternalRaftRequest> {
  for (const { type, data } of entries.slice(0, appendedKeysMax)) {
    const isShort = data.length > 0 && data.length <= entryBytesMax;
    if (type === entryType.normal && isShort) yield finish(decodeLogEntry(data));
  }
}
