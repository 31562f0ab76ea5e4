/**
 * All retained versions of all keys. The values are in the engine, ordered by revision, and so is
 * their index, behind one cache. Writes belong to the next revision until `endRevision`.
 */
import { assert, emptyBytes, passing, type Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { KeyHistory, type Version } from "./key-history.ts";
import { isSingle, spanFromName, type KeyRange } from "./key-range.ts";
import { authorOf, type Author } from "./store/author.ts";
import { isLate } from "./store/late-versions.ts";
import type { Entry } from "./pages/leaf.ts";
import type { PageCache } from "./pages/page-cache.ts";
import type { StoredRecord } from "./stored-record.ts";
import type { RevisionGap, TableState } from "./table-state.ts";
import type { ListedBlock } from "./version-blocks.ts";
import { VersionCleaner, type Pin } from "./store/version-cleaner.ts";
import { lateArrivals, versionsSince } from "./store/version-log.ts";
import {
  comparePlaces,
  spanOf,
  type Place,
  type Put,
  type Row,
  type Written,
} from "./version-records.ts";
import { VersionStorage, type StorageOptions } from "./version-storage.ts";

/** The store issues only revisions that leave `slot` when divided by `stride`. */
export interface Numbering {
  readonly stride: number;
  readonly slot: number;
}

/** Hears of every version that is added, purged or compacted away. */
export interface VersionObserver {
  /** The spans are valid only during the call. */
  added(name: string, written: Written): void;
  /** Called while the version can still be read. */
  removing(name: string, row: Row): void;
}

/** The cache of recently read versions: its capacity, and the largest version that it takes. */
const readCount = 1024;
const readBytesMax = 4096;

/** Keys that long operations handle between two pauses. */
export const keysPerStep = 32;

const noValue = spanOf(emptyBytes);

export class Versions {
  /** Revisions in a gap count as compacted. */
  gaps: readonly RevisionGap[] = [];
  /** Undefined for revisions without gaps. Set it between revisions. */
  numbering: Numbering | undefined;
  observer: VersionObserver | undefined;
  /** Hears of every added version after the observer, and reads `author`. */
  recorder: VersionObserver["added"] | undefined;
  /** Who makes the next writes. Each entry sets it anew, but only while there is a recorder. */
  author: Author = authorOf("cluster");
  /** While true, compacted versions stay. */
  holdsCleaning: () => boolean = () => false;
  /** The last revision that purged or replaced compacted versions. Earlier ones have no hash. */
  purgedRevision = 0;
  readonly storage: VersionStorage;
  readonly cache: PageCache;
  #changes = 0;
  /** After `writeAt`: the place of the next write. */
  #at: { readonly main: number; sub: number } | undefined;
  /** The lowest revision among the open revision's late versions. */
  #lateFrom: number | undefined;
  /** Recently read versions by a hash of their place: watchers read the same versions. */
  readonly #read: ({ readonly row: Place; readonly record: etcd.KeyValue } | undefined)[] =
    Array.from({ length: readCount });
  #revision = 1;
  readonly #cleaner: VersionCleaner;

  constructor(options: StorageOptions) {
    this.storage = new VersionStorage(options);
    this.cache = options.cache;
    this.#cleaner = new VersionCleaner(this.storage, () => this.observer);
  }

  /** The last complete revision. A new store is at 1. */
  get revision(): number {
    return this.#revision;
  }

  /** The open revision. Late versions and purges use it up too, although it has no events. */
  get next(): number {
    return this.#at !== undefined && this.#at.main > this.#revision ? this.#at.main : this.nextOwn;
  }

  /** The first revision of this store's slot after the last complete one. */
  get nextOwn(): number {
    const after = this.#revision + 1;
    if (this.numbering === undefined) return after;
    const { stride, slot } = this.numbering;
    return after + ((slot - (after % stride) + stride) % stride);
  }

  /** The lowest revision that the open one writes at. */
  get writtenFrom(): number {
    return this.#lateFrom ?? this.next;
  }

  /** −1 before the first compaction. */
  get compactRevision(): number {
    return this.#cleaner.compacted;
  }

  get cleanedRevision(): number {
    return this.#cleaner.cleaned;
  }

  get bytes(): number {
    return this.storage.index.bytes;
  }

  /** The size of removed versions that are still in the engine. */
  get removedBytes(): number {
    return this.storage.removedBytes;
  }

  get unsavedBytes(): number {
    return this.storage.unsavedBytes;
  }

  get isClean(): boolean {
    return this.#cleaner.cleaned === this.#cleaner.compacted;
  }

  get isCleaningPinned(): boolean {
    return this.#cleaner.isPinned;
  }

  /** The number of versions in the open revision. */
  get changes(): number {
    return this.#changes;
  }

  get hasChanges(): boolean {
    return this.#changes > 0;
  }

  /** A read before this place sees all complete revisions. */
  get committed(): Place {
    return { main: this.#revision + 1, sub: 0 };
  }

  /** A read before this place also sees what the revision in progress has written so far. */
  get present(): Place {
    if (this.#at !== undefined) return { ...this.#at };
    return this.hasChanges ? { main: this.next, sub: this.#changes } : this.committed;
  }

  /**
   * Retains all versions readable at that compacted revision until the pin is released. Returns
   * undefined if some are already gone.
   */
  pin(compactRevision: number): Pin | undefined {
    return this.#cleaner.pin(compactRevision);
  }

  history(key: string): KeyHistory | undefined {
    const { keys } = this.storage.index;
    const newest = keys.newest(key);
    return newest && new KeyHistory(keys, { key, entry: newest });
  }

  /**
   * Keys may be added or removed between batches.
   * @yields the histories of the range, at most `keysPerStep` at a time
   */
  *batches(range: KeyRange, isReversed = false): Generator<readonly KeyHistory[], undefined> {
    if (isSingle(range)) {
      const history = this.history(range.from);
      if (history !== undefined) yield [history];
      return;
    }
    const { keys } = this.storage.index;
    for (let left = range; ;) {
      const batch = isReversed
        ? keys.last(left, keysPerStep).map((key) => new KeyHistory(keys, { key }))
        : keys.first(left, keysPerStep).map((newest) => new KeyHistory(keys, newest));
      const key = batch.at(-1)?.key;
      if (key === undefined) return;
      yield batch;
      left = isReversed ? { from: range.from, to: key } : { from: `${key}\0`, to: range.to };
    }
  }

  /** How many keys of the range existed at a complete revision. */
  countAt(range: KeyRange, revision: number): Work<number> {
    return this.storage.index.keys.countAt(range, revision);
  }

  count(range: KeyRange): number {
    return this.storage.index.keys.count(range);
  }

  /** The stored blocks, which contain compacted versions until the store is clean. */
  blocksUntil(revision: number): Iterable<ListedBlock> {
    return this.storage.blocks.until(revision);
  }

  /** The version's KeyValue as it is stored: a view of its whole block. */
  encoded(row: Row): Uint8Array {
    return this.storage.blocks.read(row);
  }

  read({ row }: Pick<Version, "row">): etcd.KeyValue {
    // Its place may be that of another version too.
    if (isLate(row)) return etcd.keyValueWire.decode(passing.copy(this.encoded(row)));
    const slot = (Math.imul(row.main, 0x9e37_79b1) + row.sub) & (readCount - 1);
    const known = this.#read[slot];
    if (known !== undefined && comparePlaces(known.row, row) === 0) return known.record;
    const encoded = this.encoded(row);
    if (row.bytes > readBytesMax) return etcd.keyValueWire.decode(encoded);
    const record = etcd.keyValueWire.decode(passing.copy(encoded));
    this.#read[slot] = { row, record };
    return record;
  }

  /** `name` is the key as a string, which the caller already has. */
  put(name: string, { key, value, lease }: Put): void {
    const before = this.storage.index.keys.newest(name);
    const main = this.#at?.main ?? this.next;
    const version = (before?.count ?? 0) + 1;
    const createRevision = version === 1 ? main : (before?.created ?? 0);
    const sub = this.#at === undefined ? this.#changes : this.#at.sub++;
    this.#write({ main, sub, key, createRevision, version, value, lease }, { name, before });
  }

  /** Writes a key of another cluster with the version that it has there. */
  putCopy(
    name: string,
    put: Put & { readonly version: number; readonly created: number | undefined },
  ): void {
    const { key, value, lease, version } = put;
    const before = this.storage.index.keys.newest(name);
    const main = this.#at?.main ?? this.next;
    const created = version === 1 ? 0 : (before?.created ?? 0);
    const createRevision = put.created ?? (created === 0 ? main : created);
    const sub = this.#at === undefined ? this.#changes : this.#at.sub++;
    this.#write({ main, sub, key, createRevision, version, value, lease }, { name, before });
  }

  /**
   * Until `endRevision`, writes go to this place and the following ones, also if the revision is
   * past. Call again to skip places. Their keys must have no later versions.
   */
  writeAt({ main, sub }: Place): void {
    const at = this.#at;
    const isLater = at === undefined ? !this.hasChanges : main === at.main && sub >= at.sub;
    assert(isLater, "the writes of one entry have one revision, and are in order");
    this.#at = { main, sub };
  }

  /**
   * Adds a version of another shard as it is; version zero is a deletion. Its revision must be past
   * here. Each key's versions must come in order, and different keys in any.
   */
  insert(name: string, written: Written): void {
    assert(written.main <= this.#revision, "an inserted version's revision is past");
    this.#write(written, { name, before: this.storage.index.keys.newest(name) });
  }

  /**
   * Removes the first keys of the range with all their versions and without events, until about
   * `max` versions are gone. Returns the key to go on from, which is the same on all members, or
   * undefined at the end. The caller detaches the keys from their leases, in `removing`.
   */
  purge(
    range: KeyRange,
    { max, removing }: { readonly max: number; readonly removing?: (name: string) => void },
  ): Work<string | undefined> {
    this.#changes++;
    this.purgedRevision = this.next;
    return this.#cleaner.purge(range, { max, removing: (name) => removing?.(name) });
  }

  /** The key must exist. */
  delete({ key }: KeyHistory): void {
    const put = { key: spanFromName(key), value: noValue, lease: 0n, version: 0, created: 0 };
    this.putCopy(key, put);
  }

  /** Returns false, and creates no revision, if nothing was written. */
  endRevision(): boolean {
    const { hasChanges } = this;
    if (hasChanges) this.#revision = this.next;
    this.#changes = 0;
    this.#at = undefined;
    this.#lateFrom = undefined;
    return hasChanges;
  }

  /** Skips revisions: the next write gets a higher one. */
  skipTo(revision: number): void {
    assert(!this.hasChanges && revision >= this.#revision, "revisions are skipped between writes");
    this.#revision = revision;
  }

  /** The versions of the revision that is being written. */
  uncommitted(): Iterable<Version> {
    if (this.#lateFrom !== undefined) return lateArrivals(this.storage, this.next);
    return this.hasChanges ? this.since(this.#revision + 1) : [];
  }

  /** All versions from an uncompacted revision on, in order. Writes may go on between steps. */
  since(revision: number, sub = 0): Generator<Version, undefined> {
    return versionsSince(this.storage, { main: revision, sub });
  }

  /** Makes earlier revisions unreadable; `clean` removes their versions. */
  compact(revision: number): void {
    this.#cleaner.compact(revision);
  }

  /**
   * Removes compacted versions, visiting at most `max` keys and versions. Returns false when done
   * or held. Waits for reads that began before the compaction.
   */
  clean(max: number): boolean {
    return !this.isClean && !this.holdsCleaning() && this.#cleaner.clean(max);
  }

  /**
   * Loads one block, unless the saved index has it; blocks must come in revision order, after
   * `restore`. The record passed to `visit` is valid only during the call.
   */
  load(
    entry: readonly [Uint8Array, Uint8Array],
    visit: (name: string, record: StoredRecord) => void,
  ): void {
    this.storage.load(entry, visit);
  }

  restore(state: TableState): void {
    this.gaps = state.gaps ?? [];
    this.#revision = state.revision;
    this.purgedRevision = state.purgedRevision ?? 0;
    this.#cleaner.compacted = state.compactRevision;
    this.#cleaner.cleaned = state.cleanedRevision;
    this.storage.open(state);
  }

  #write(written: Written, known: { name: string; before: Entry | undefined }): void {
    const { name, before } = known;
    const { main } = written;
    const sub = this.#changes++;
    let placed = written;
    if (main > this.#revision) {
      assert(this.#lateFrom === undefined, "a revision has late versions or timely ones");
      this.storage.write(written, known);
    } else {
      assert(before === undefined || before.main <= main, "a key's versions come in order");
      const { compactRevision } = this;
      const arrival = { main: this.next, sub };
      placed = this.storage.writeLate(written, { name, before, arrival, compactRevision });
      this.#lateFrom = Math.min(main, this.#lateFrom ?? main);
      const isObsolete = before !== undefined || written.version === 0;
      if (main <= compactRevision && isObsolete) {
        this.#cleaner.revisit(name);
        this.purgedRevision = arrival.main;
      }
    }
    this.observer?.added(name, placed);
    this.recorder?.(name, placed);
  }
}
