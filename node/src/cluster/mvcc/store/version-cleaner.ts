/** Removes versions: those that a compaction made obsolete, and ranges that have moved away. */
import type { Work } from "@pyralog/chain/base";
import type { KeyRange } from "../key-range.ts";
import type { Entry } from "../pages/leaf.ts";
import { comparePlaces, type Place, type Row } from "../version-records.ts";
import type { VersionStorage } from "../version-storage.ts";

/** A read in progress. */
export interface Pin {
  /** The compacted revision at its beginning; infinite once it lets compactions pass. */
  compactRevision: number;
  /** The ranges that were purged since. A read of them must fail. */
  readonly purged: KeyRange[];
  readonly release: () => void;
}

interface Observer {
  removing(key: string, row: Row): void;
}

const missesPerCleaning = 128;
const purgedPerStep = 32;
const oldest: Place = { main: 0, sub: 0 };

export class VersionCleaner {
  /** −1 before the first compaction. */
  compacted = -1;
  /** The revision up to which obsolete versions have been removed. */
  cleaned = -1;
  readonly #storage: VersionStorage;
  /** The key at which `clean` resumes. */
  #from = "";
  /** The compaction for which versions were last removed. */
  #cleaningFor = -1;
  readonly #pins = new Set<Pin>();
  readonly #observer: () => Observer | undefined;

  constructor(storage: VersionStorage, observer: () => Observer | undefined) {
    this.#storage = storage;
    this.#observer = observer;
  }

  pin(compactRevision: number): Pin | undefined {
    if (compactRevision < this.#cleaningFor) return undefined;
    const pin: Pin = { compactRevision, purged: [], release: () => void this.#pins.delete(pin) };
    this.#pins.add(pin);
    return pin;
  }

  /** Whether cleaning waits for a read that began before the compaction. */
  get isPinned(): boolean {
    for (const pin of this.#pins) if (pin.compactRevision < this.compacted) return true;
    return false;
  }

  compact(revision: number): void {
    this.compacted = revision;
    this.#from = "";
  }

  /** Call when a version at or below the compacted revision has made one of the key's obsolete. */
  revisit(key: string): void {
    if (this.cleaned === this.compacted || key < this.#from) this.#from = key;
    this.cleaned = Math.min(this.cleaned, this.compacted - 1);
  }

  clean(max: number): boolean {
    if (this.cleaned === this.compacted) return false;
    if (this.isPinned) return true;
    this.#cleaningFor = this.compacted;
    const { keys, pages } = this.#storage.index;
    const missesMax = pages.cache.misses + missesPerCleaning;
    for (let left = max; left > 0;) {
      const key = keys.firstDead(this.#from);
      if (key === undefined) {
        this.cleaned = this.compacted;
        return false;
      }
      const removed = this.#cleanKey(key, left);
      this.#from = removed < left ? `${key}\0` : key;
      left -= Math.max(1, removed);
      if (this.#storage.savesIndex && pages.cache.misses >= missesMax) break;
    }
    return true;
  }

  /**
   * Removes whole keys until about `max` versions are gone. Returns where to go on, if at all.
   * Obsolete versions do not count, so every member stops at the same key.
   * @yields between batches of versions
   */
  *purge(
    range: KeyRange,
    { max, removing }: { readonly max: number; readonly removing: (key: string, row: Row) => void },
  ): Work<string | undefined> {
    const { keys } = this.#storage.index;
    let [counted, removed] = [0, 0];
    for (let { from } = range; ;) {
      if (counted >= max) return from;
      const key = keys.first({ from, to: range.to }, 1)[0]?.key;
      if (key === undefined) return undefined;
      const base = keys.until(key, { main: this.compacted + 1, sub: -1 });
      if (base?.isDeletion === false) counted++;
      for (let row = keys.after(key, oldest); row !== undefined; row = keys.after(key, oldest)) {
        if (row.main > this.compacted) counted++;
        this.#warnReads(range);
        removing(key, row);
        this.#remove(key, row);
        if (++removed % purgedPerStep === 0) yield;
      }
      from = `${key}\0`;
    }
  }

  #remove(key: string, row: Row): void {
    this.#observer()?.removing(key, row);
    this.#storage.remove(key, row);
  }

  #warnReads(range: KeyRange): void {
    for (const { purged } of this.#pins) {
      const last = purged.at(-1);
      if (last?.to !== range.to || last.from > range.from) purged.push(range);
    }
  }

  /** Removes at most `max` obsolete versions, oldest first, and returns how many. */
  #cleanKey(key: string, max: number): number {
    const { keys } = this.#storage.index;
    const kept = firstKept(keys.until(key, { main: this.compacted + 1, sub: -1 }), this.compacted);
    if (kept === undefined) return 0;
    let removed = 0;
    for (; removed < max; removed++) {
      const row = keys.after(key, oldest);
      if (row === undefined || comparePlaces(row, kept) >= 0) break;
      this.#remove(key, row);
    }
    return removed;
  }
}

/**
 * The place before which a key's versions are obsolete, given its last one at the revision. The
 * revision's own writes, including deletions, are kept for watches that start there.
 */
function firstKept(last: Entry | undefined, revision: number): Place | undefined {
  const isWhole = last !== undefined && (last.main === revision || last.isDeletion);
  return isWhole ? { main: revision, sub: 0 } : last;
}
