/** A participant's prepared parts, with their locks and reservations. */
import { InFlight } from "@pyralog/chain/base";
import { storedRules, type KeyRange, type MachineStore } from "#cluster/mvcc";
import { isOverlapping, KeyLocks } from "./key-locks.ts";
import { commitLimits } from "./limits.ts";
import { preparedWire, type Prepared } from "./messages.ts";
import type { Locks } from "./part.ts";

const folder = "shards/prepared/";
const lostFolder = "shards/lost/";

export class PreparedParts {
  readonly #store: MachineStore;
  /** By reservation, in ascending order. */
  readonly #parts = new InFlight<number, Prepared>();
  readonly #byId = new InFlight<number, Prepared>();
  readonly #reads = new KeyLocks();
  readonly #writes = new KeyLocks();
  /** Most parts end between two checkpoints, and are never encoded. */
  #unsaved = new InFlight<Prepared, true>();

  constructor(store: MachineStore) {
    this.#store = store;
  }

  loaded(): void {
    for (const [, encoded] of this.#store.scan(folder)) {
      this.#hold(preparedWire.decode(encoded, storedRules));
    }
  }

  /** Call before the notes are taken. */
  save(): void {
    for (const prepared of this.#unsaved.keys()) {
      this.#store.set(folder + nameOf(prepared.reservation), preparedWire.encode(prepared).slice());
    }
    this.#unsaved = new InFlight();
  }

  get size(): number {
    return this.#parts.size;
  }

  /** Oldest first. */
  all(): IterableIterator<Prepared> {
    return this.#parts.values();
  }

  get(reservation: number): Prepared | undefined {
    return this.#parts.get(reservation);
  }

  withId(id: number): Prepared | undefined {
    return this.#byId.get(id);
  }

  add(prepared: Prepared): void {
    this.#hold(prepared);
    this.#unsaved.set(prepared, true);
  }

  remove(prepared: Prepared): void {
    const { reservation, prepare } = prepared;
    this.#parts.delete(reservation);
    this.#byId.delete(prepare.id);
    this.#reads.free(reservation);
    this.#writes.free(reservation);
    if (!this.#unsaved.delete(prepared)) this.#store.delete(folder + nameOf(reservation));
  }

  /** The oldest part that may write in the range. */
  writerOf(range: KeyRange): Prepared | undefined {
    return this.#writes.touches(range) ? this.#first("writes", range) : undefined;
  }

  /** A part that holds any lock in the range. */
  holderOf(range: KeyRange): Prepared | undefined {
    const reader = (): Prepared | undefined =>
      this.#reads.touches(range) ? this.#first("reads", range) : undefined;
    return this.writerOf(range) ?? reader();
  }

  /** A part that prevents taking the locks. */
  conflictOf({ reads, writes }: Locks): Prepared | undefined {
    if (this.#parts.size === 0) return undefined;
    let found: Prepared | undefined;
    for (const range of writes) found ??= this.holderOf(range);
    for (const range of reads) found ??= this.writerOf(range);
    return found;
  }

  /** The last parts that were aborted without a decision, oldest first, without their bodies. */
  lost(): readonly Prepared[] {
    return this.#store.scan(lostFolder).map(([, encoded]) => preparedWire.decode(encoded));
  }

  keepLost(
    decider: string,
    part: Pick<Prepared, "reservation" | "writes" | "lostAtMs" | "crossClusterId">,
  ): void {
    const { reservation, writes, lostAtMs, crossClusterId } = part;
    const { lostPartsMax, listedRangesMax } = commitLimits;
    const empty = preparedWire.empty();
    const encoded = preparedWire.encode({
      ...empty,
      prepare: { ...empty.prepare, decider },
      reservation,
      lostAtMs,
      crossClusterId,
      // The chain limits the size of its parts.
      writes: crossClusterId > 0n ? writes : writes.slice(0, listedRangesMax),
    });
    this.#store.set(lostFolder + nameOf(reservation), encoded.slice());
    for (const [name] of this.#store.scan(lostFolder).slice(0, -lostPartsMax)) {
      this.#store.delete(name);
    }
  }

  #hold(prepared: Prepared): void {
    const { reservation, prepare, reads, writes } = prepared;
    this.#parts.set(reservation, prepared);
    this.#byId.set(prepare.id, prepared);
    if (reads.length > 0) this.#reads.hold(reservation, reads);
    if (writes.length > 0) this.#writes.hold(reservation, writes);
  }

  #first(access: keyof Locks, range: KeyRange): Prepared | undefined {
    for (const part of this.all()) {
      if (part[access].some((held) => isOverlapping(held, range))) return part;
    }
    return undefined;
  }
}

/** The names sort like the revisions. */
export function nameOf(revision: number): string {
  return revision.toString(16).padStart(14, "0");
}
