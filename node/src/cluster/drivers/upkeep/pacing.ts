/**
 * Makes bulk ingest and cleaning give way to other clients. Entries are applied in order, so a put
 * waits for every batch that was proposed before it: the queue must form here, and not in the log.
 */
import type { Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import type { GroupTable } from "#cluster/stores";
import type { Clock, Timers } from "#ports";
import type { Checkpoints } from "../checkpoints.ts";
import type { SavedState } from "../saved-state.ts";
import type { SlowSyncs } from "./slow-syncs.ts";

export const pacingLimits = Object.freeze({
  /** The estimated time to apply the batches in flight: with other clients, and without. */
  bulkMsMax: 20,
  bulkAloneMsMax: 200,
  /** The lowest estimate, since the next batch may miss the cache where the last one did not. */
  putMicrosMin: 10,
  /** A client counts as present for so many ticks after its last request. */
  presenceTicks: 20,
  /** Batches that wait so long for something else, like a lock, stop counting as in flight. */
  stuckTicks: 5,
  /** A batch waits so long for the members to read its index pages: less than `stuckTicks`. */
  readAheadMsMax: 400,
  /** Cleaning runs for this long at a time. With clients, it then rests at least as long. */
  cleaningMsMax: 3,
  /** The longest rest, which is also each one while the table is congested. */
  restMsMax: 1000,
});

interface Parts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly state: Pick<SavedState, "applying" | "machine">;
  readonly table: Pick<GroupTable, "isCongested">;
  readonly checkpoints: Pick<Checkpoints, "isSavingBehind">;
  readonly syncs: Pick<SlowSyncs, "slowdown">;
}

interface Batch {
  readonly puts: number;
  readonly admit: () => void;
}

const putMsMin = pacingLimits.putMicrosMin / 1000;

export class Pacing {
  readonly #parts: Parts;
  readonly #waiting: Batch[] = [];
  readonly #inFlight = new Set<Batch>();
  #putsInFlight = 0;
  /** A slow start, since a new load is not measured yet: each finished batch allows one more. */
  #batchesMax = 1;
  /** Rises at once and falls slowly. */
  #putMs = putMsMin;
  /** Waits for the table since the last batch, which count toward the next. */
  #stalledMs = 0;
  #quietTicks: number = pacingLimits.presenceTicks;
  #stuckTicks = 0;
  #rests = 0;
  #isClosed = false;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  get hasClients(): boolean {
    return this.#quietTicks < pacingLimits.presenceTicks;
  }

  noteClient(): void {
    this.#quietTicks = 0;
  }

  /** Observes the work of applying a request, from any member. */
  observed<Value>(request: etcd.InternalRaftRequest, work: Work<Value>): Work<Value> {
    const { bulkBatch, put, txn, deleteRange } = request;
    if (bulkBatch !== undefined) return this.#timed(etcd.PackedBatch.from(bulkBatch).count, work);
    if ((put ?? txn ?? deleteRange) !== undefined) this.noteClient();
    return work;
  }

  /** Observes a wait of the entries for the table. */
  async stalled(wait: Promise<void>): Promise<void> {
    const startMs = this.#parts.clock.monotonicMs();
    await wait;
    this.#stalledMs += this.#parts.clock.monotonicMs() - startMs;
  }

  *#timed<Value>(puts: number, work: Work<Value>): Work<Value> {
    const { clock, state } = this.#parts;
    const startMs = clock.monotonicMs() - this.#stalledMs;
    const { revision } = state.machine;
    const value = yield* work;
    // A resent or refused batch takes no time, and says nothing about the next one.
    if (state.machine.revision === revision) return value;
    this.#stalledMs = 0;
    const putMs = (clock.monotonicMs() - startMs) / Math.max(1, puts);
    this.#putMs = Math.max(putMsMin, putMs, (this.#putMs + putMs) / 2);
    return value;
  }

  /**
   * Calls `propose` once there is room for a batch of so many puts, in the order of the calls. Its
   * time counts from its call of `prepared`, if it makes one.
   */
  async admit<Value>(
    puts: number,
    propose: (prepared: () => void) => Promise<Value>,
  ): Promise<Value> {
    const batch = await new Promise<Batch>((resolve) => {
      const waiting: Batch = { puts, admit: () => resolve(waiting) };
      this.#waiting.push(waiting);
      this.admitWaiting();
    });
    const { clock } = this.#parts;
    let startMs = clock.monotonicMs();
    try {
      return await propose(() => void (startMs = clock.monotonicMs()));
    } finally {
      if (this.#inFlight.delete(batch)) this.#putsInFlight -= puts;
      this.#restAfter(clock.monotonicMs() - startMs);
      this.#stuckTicks = 0;
      this.#batchesMax++;
      this.admitWaiting();
    }
  }

  #restAfter(batchMs: number): void {
    const restMs = batchMs * (this.#parts.syncs.slowdown - 1);
    if (!this.hasClients || restMs < 1) return;
    this.#rests++;
    this.#parts.timers.after(Math.min(restMs, pacingLimits.restMsMax), () => {
      this.#rests--;
      this.admitWaiting();
    });
  }

  /** Call when a checkpoint has ended. */
  admitWaiting(): void {
    for (let [next] = this.#waiting; next !== undefined; [next] = this.#waiting) {
      if (!this.#isClosed && !this.#hasRoom(next)) return;
      this.#waiting.shift();
      this.#inFlight.add(next);
      this.#putsInFlight += next.puts;
      next.admit();
    }
  }

  #hasRoom({ puts }: Batch): boolean {
    if (this.#rests > 0 || this.#parts.checkpoints.isSavingBehind) return false;
    if (this.#inFlight.size >= this.#batchesMax) return false;
    if (this.hasClients && this.#parts.table.isCongested) return false;
    const msMax = this.hasClients ? pacingLimits.bulkMsMax : pacingLimits.bulkAloneMsMax;
    return this.#inFlight.size === 0 || (this.#putsInFlight + puts) * this.#putMs <= msMax;
  }

  /** Call between turns of background work, with the time that the last one took. */
  rest(workedMs: number): Promise<void> {
    const { timers, table, syncs } = this.#parts;
    if (!this.hasClients || workedMs < 1) return timers.pause();
    const { restMsMax } = pacingLimits;
    const turnMs = 2 * workedMs * syncs.slowdown;
    const restMs = table.isCongested ? restMsMax : Math.min(turnMs - workedMs, restMsMax);
    return new Promise((resolve) => timers.after(restMs, resolve));
  }

  tick(): void {
    this.#quietTicks++;
    if (this.#inFlight.size + this.#waiting.length === 0) this.#batchesMax = 1;
    const isStuck = this.#inFlight.size > 0 && this.#parts.state.applying === undefined;
    this.#stuckTicks = isStuck ? this.#stuckTicks + 1 : 0;
    if (this.#stuckTicks >= pacingLimits.stuckTicks) {
      this.#inFlight.clear();
      this.#putsInFlight = 0;
      this.#stuckTicks = 0;
    }
    this.admitWaiting();
  }

  /** Admits every batch from now on; the stopped member refuses them. */
  close(): void {
    this.#isClosed = true;
    this.admitWaiting();
  }
}
