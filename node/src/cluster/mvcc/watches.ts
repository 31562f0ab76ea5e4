/** A watch is only a position in the history, so slow readers cost no memory and lose nothing. */
import type { Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import type { Version } from "./key-history.ts";
import { isInside, isSingle, keyRange, type KeyRange } from "./key-range.ts";
import { RangeIndex } from "./range-index.ts";
import { versionsPerTakeMax, WatchReading, type WatchBatch } from "./store/watch-reading.ts";
import { gapEnd } from "./table-state.ts";
import type { Versions } from "./versions.ts";

export type { WatchBatch };

export interface Watcher {
  /**
   * Returns the events of as many whole revisions as fit, at least one unless it pauses. Returns
   * undefined when all are delivered; `wake` signals when to call again. `subs` gets each event's
   * place in its revision.
   */
  take(bytesMax: number, subs?: number[]): WatchBatch | undefined;
  /** The revision up to which all events are delivered. */
  progress(): number;
  cancel(): void;
}

interface Watch {
  readonly range: KeyRange;
  readonly request: etcd.WatchCreateRequest;
  readonly wake: () => void;
  /** The next revision to look at. */
  position: number;
  /** The watch is up to date: any matching change would have woken it. */
  isIdle: boolean;
  /** A `take` that ended within a long revision. */
  paused?: { readonly reading: WatchReading; readonly purgedRevision: number } | undefined;
}

interface Asked {
  readonly bytesMax: number;
  readonly subs: number[] | undefined;
}

const firstKey = new Uint8Array(1);
const missesPerTakeMax = 128;
/** Within a revision. */
const missesPerPauseMax = 512;
/** A revision with more versions is matched with the watches in steps of this many. */
const versionsPerStep = 4096;

export class Watches {
  /**
   * The lowest revision at which a range may still get a late version. Its watches wait below that,
   * until `wakeHeld`.
   */
  holdOf: (range: KeyRange) => number | undefined = () => undefined;
  #versions: Versions;
  readonly #watches = new Set<Watch>();
  readonly #held = new Set<Watch>();
  readonly #byRange = new RangeIndex<Watch>();
  /** After `prepare`: the watches that the open revision may affect. */
  #affected: Set<Watch> | undefined;

  constructor(versions: Versions) {
    this.#versions = versions;
  }

  watch(request: etcd.WatchCreateRequest, wake: () => void): Watcher {
    const { startRevision } = request;
    const position = startRevision > 0n ? Number(startRevision) : this.#versions.revision + 1;
    const range = watchedRange(request);
    const isIdle = position > this.#versions.revision;
    const watch: Watch = { range, request, wake, position, isIdle };
    this.#watches.add(watch);
    this.#byRange.add(range, watch);
    this.#affected?.add(watch);
    return {
      take: (bytesMax, subs) => this.#take(watch, { bytesMax, subs }),
      progress: () => {
        const revision = this.#settled(watch);
        return watch.isIdle ? revision : Math.min(watch.position - 1, revision);
      },
      cancel: () => {
        this.#watches.delete(watch);
        this.#held.delete(watch);
        this.#byRange.delete(range, watch);
        this.#affected?.delete(watch);
        watch.isIdle = true;
      },
    };
  }

  get isPreparationDue(): boolean {
    return this.#watches.size > 0 && this.#versions.changes > versionsPerStep;
  }

  /**
   * Does the work of `endRevision` ahead, for a long revision. Nothing more may be written to it.
   * @yields between batches of versions
   */
  *prepare(): Work<void> {
    const affected = new Set<Watch>();
    this.#affected = affected;
    let count = 0;
    for (const version of this.#versions.uncommitted()) {
      this.#match(version, affected);
      if (++count % versionsPerStep === 0) yield;
    }
  }

  /** Completes the open revision, and wakes the watches that it affects. */
  endRevision(): void {
    const versions = this.#versions;
    const prepared = this.#affected;
    this.#affected = undefined;
    if (this.#watches.size === 0 || !versions.hasChanges) return void versions.endRevision();
    const affected = prepared ?? new Set<Watch>();
    if (prepared === undefined) {
      for (const version of versions.uncommitted()) {
        this.#match(version, affected);
        if (affected.size === this.#watches.size) break;
      }
    }
    const { writtenFrom } = versions;
    versions.endRevision();
    const { revision } = versions;
    const woken = [...affected].filter(({ isIdle, position }) => isIdle && position <= revision);
    for (const watch of woken) {
      watch.isIdle = false;
      watch.position = Math.max(watch.position, Math.min(writtenFrom, this.#settled(watch) + 1));
    }
    for (const { wake } of woken) wake();
  }

  /** Call when `holdOf` may have risen. */
  wakeHeld(): void {
    const held = [...this.#held];
    this.#held.clear();
    for (const { wake } of held) wake();
  }

  /** The revision up to which the watch's events are final. */
  #settled({ range }: Watch): number {
    const { revision } = this.#versions;
    return Math.min(revision, (this.holdOf(range) ?? revision + 1) - 1);
  }

  #match(version: Version, affected: Set<Watch>): void {
    for (const watch of this.#byRange.at(version.history.key)) {
      if (!isFiltered(watch, version)) affected.add(watch);
    }
  }

  /** Switches to a newer history without skipping any watch's events. */
  follow(versions: Versions): void {
    for (const watch of this.#watches) {
      if (watch.isIdle) watch.position = Math.max(watch.position, this.#settled(watch) + 1);
      watch.isIdle = false;
      watch.paused = undefined;
    }
    this.#versions = versions;
    const woken = [...this.#watches];
    for (const { wake } of woken) wake();
  }

  wakeAll(): void {
    for (const { wake } of this.#watches) wake();
  }

  #take(watch: Watch, asked: Asked): WatchBatch | undefined {
    const { compactRevision, revision } = this.#versions;
    watch.isIdle ||= watch.position > revision;
    if (watch.isIdle) return undefined;
    if (watch.position < compactRevision) return { kind: "compacted", compactRevision };
    // A client that starts inside a gap has seen writes that are gone. Earlier starts skip the gap.
    const resumed = gapEnd(this.#versions.gaps, Number(watch.request.startRevision));
    if (resumed !== undefined) return { kind: "compacted", compactRevision: resumed };
    const settled = this.#settled(watch);
    if (settled < revision) this.#held.add(watch);
    if (watch.position > settled) return undefined;
    const batch = this.#read(watch, { ...asked, settled });
    if (batch.kind === "compacted") return batch;
    watch.position = batch.revision + 1;
    watch.isIdle = batch.events.length === 0 && batch.revision === revision;
    return watch.isIdle ? undefined : batch;
  }

  /** Events from the position on, up to the end of a revision. */
  #read(
    watch: Watch,
    { bytesMax, subs, settled }: Asked & { readonly settled: number },
  ): WatchBatch {
    const { cache, purgedRevision, revision } = this.#versions;
    const reading = this.#resumed(watch);
    const start = { seen: reading.seen, misses: cache.misses };
    for (let step = reading.changes.next(); step.done !== true; step = reading.changes.next()) {
      const version = step.value;
      // A long deletion may still be writing the next revision.
      if (version.main > settled) break;
      const misses = cache.misses - start.misses;
      const isFull = reading.isFull(bytesMax) || misses >= missesPerTakeMax;
      if (isFull && reading.endsBefore(version)) return reading.batchUntil(version.main - 1, subs);
      reading.pass(
        version,
        this.#isMatch(watch, version) ? this.#eventOf(watch, version) : undefined,
      );
      if (reading.isTooLarge) return reading.refusal(subs);
      if (reading.seen - start.seen > versionsPerTakeMax || misses >= missesPerPauseMax) {
        reading.wasPaused = true;
        // A purge in progress may remove what the iterator holds.
        watch.paused = { reading, purgedRevision: purgedRevision > revision ? -1 : purgedRevision };
        return { kind: "events", events: [], revision: watch.position - 1, isPaused: true };
      }
    }
    return reading.batchUntil(settled, subs);
  }

  #resumed(watch: Watch): WatchReading {
    const { paused } = watch;
    watch.paused = undefined;
    if (paused?.purgedRevision === this.#versions.purgedRevision) return paused.reading;
    return new WatchReading(this.#changesSince(watch)[Symbol.iterator]());
  }

  #isMatch(watch: Watch, version: Version): boolean {
    return isInside(watch.range, version.history.key) && !isFiltered(watch, version);
  }

  /** The changes of the watched key, or of all keys for a range watch. */
  #changesSince({ range, position }: Watch): Iterable<Version> {
    if (!isSingle(range)) return this.#versions.since(position);
    return this.#versions.history(range.from)?.since(position) ?? [];
  }

  #eventOf({ request }: Watch, version: Version): etcd.Event {
    const type = version.isDeletion ? etcd.eventType.delete : etcd.eventType.put;
    const prevKv = request.prevKv ? this.#before(version) : undefined;
    return { type, kv: this.#versions.read(version), prevKv };
  }

  /** The key's previous KeyValue, unless it is compacted. */
  #before({ history, main }: Version): etcd.KeyValue | undefined {
    if (main - 1 < this.#versions.compactRevision) return undefined;
    const version = history.at(main - 1);
    return version === undefined ? undefined : this.#versions.read(version);
  }
}

/** An empty key means the lowest possible key. */
export function watchedRange({ key, rangeEnd }: etcd.WatchCreateRequest): KeyRange {
  return keyRange(key.length === 0 ? firstKey : key, rangeEnd);
}

function isFiltered({ request }: Watch, { isDeletion }: Version): boolean {
  const { noput, nodelete } = etcd.watchFilter;
  return request.filters.includes(isDeletion ? nodelete : noput);
}
