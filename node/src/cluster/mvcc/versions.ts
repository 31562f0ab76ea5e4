/**
 * All kept versions of all keys. The index of keys and revisions lies in memory, what was written
 * lies in the engine by revision. Writes belong to the next revision until `endRevision`.
 */
import { assert, emptyBytes, latin1FromBytes, passing, type Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import type { TableWrite } from "#ports";
import { KeyHistory, type Version } from "./key-history.ts";
import { endless, isSingle, spanFromName, type KeyRange } from "./key-range.ts";
import { SortedEntries } from "./sorted-entries.ts";
import { versionKeyBytes } from "./table-keys.ts";
import { VersionBlocks, type CommittedValues } from "./version-blocks.ts";
import { headerBytes, recordsIn, spanOf, type Place, type Put } from "./version-records.ts";
import { noRow, VersionRows, type VersionRow } from "./version-rows.ts";

/** Of the versions that were read last, so many are kept, unless they are larger. */
const readCount = 1024;
const readBytesMax = 4096;

/** Keys that long work handles between two chances to pause. */
export const keysPerStep = 32;

const noValue = spanOf(emptyBytes);
const oneMore = (count: number): number => count + 1;

export class Versions {
  readonly #blocks: VersionBlocks;
  readonly #rows = new VersionRows<KeyHistory>();
  readonly #index = new SortedEntries<KeyHistory>();
  /** The same again: a key is asked for by its name far more often than by its place. */
  readonly #histories = new Map<string, KeyHistory>();
  /** The rows of all versions since the compacted revision, in order: what watches read. */
  #log = new Int32Array(1024);
  #logged = 0;
  /** How many versions the revision has that is being written. */
  #changes = 0;
  /** Read of late, by row: whoever watches the same keys asks for the same versions. */
  readonly #read = new Map<number, etcd.KeyValue>();
  #revision = 1;
  #compacted = -1;
  /** Versions up to which revision have been cleaned away. */
  #cleaned = -1;
  /** The next key that the cleaning looks at. */
  #cleaningFrom = "";
  /** The compaction for which versions were last removed. */
  #cleaningFor = -1;
  /** Reads in progress, each with the compacted revision at its beginning. */
  readonly #pins = new Set<{ readonly compactRevision: number }>();
  #bytes = 0;
  #removedBytes = 0;
  #unsavedBytes = 0;

  constructor(committed: CommittedValues) {
    this.#blocks = new VersionBlocks(committed);
  }

  /** The last one that is complete. A new store is at 1. */
  get revision(): number {
    return this.#revision;
  }

  /** −1 before the first compaction. */
  get compactRevision(): number {
    return this.#compacted;
  }

  get cleanedRevision(): number {
    return this.#cleaned;
  }

  /** Of the versions that are kept. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Of those that were removed and still lie in the engine. */
  get removedBytes(): number {
    return this.#removedBytes;
  }

  /** Of what the next checkpoint writes. */
  get unsavedBytes(): number {
    return this.#unsavedBytes;
  }

  get isClean(): boolean {
    return this.#cleaned === this.#compacted;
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
    return { main: this.#revision + 1, sub: this.#changes };
  }

  /**
   * Keeps all that could be read at that compacted revision until the returned function is called.
   * Returns undefined if some of it is gone already.
   */
  pin(compactRevision: number): (() => void) | undefined {
    if (compactRevision < this.#cleaningFor) return undefined;
    const pin = { compactRevision };
    this.#pins.add(pin);
    return () => void this.#pins.delete(pin);
  }

  history(key: string): KeyHistory | undefined {
    return this.#histories.get(key);
  }

  /**
   * Keys may come and go between two batches.
   * @yields the histories of the range, at most `keysPerStep` at a time
   */
  *batches(range: KeyRange, isReversed = false): Generator<readonly KeyHistory[], undefined> {
    if (isSingle(range)) {
      const history = this.#histories.get(range.from);
      if (history !== undefined) yield [history];
      return;
    }
    for (let left = range; ;) {
      const batch = this.#index[isReversed ? "last" : "first"](left, keysPerStep);
      const key = batch.at(-1)?.key;
      if (key === undefined) return;
      yield batch;
      left = isReversed ? { from: range.from, to: key } : { from: `${key}\0`, to: range.to };
    }
  }

  /** How many keys of the range existed at a complete revision. */
  countAt(range: KeyRange, revision: number): Work<number> {
    const place = { main: revision + 1, sub: 0 };
    const isCounted = (history: KeyHistory): boolean => history.rowBefore(place) !== noRow;
    return this.#index.countPast(range, { revision, isCounted });
  }

  /** How many keys of the range exist now. */
  count(range: KeyRange): number {
    return this.#index.count(range);
  }

  /** As they are stored, with versions that a compaction has not removed from them yet. */
  blocksUntil(revision: number): Iterable<Uint8Array> {
    return this.#blocks.until(revision);
  }

  version(row: number): Version {
    return this.#rows.get(row);
  }

  revisionOf(row: number): number {
    return this.#rows.revisionOf(row);
  }

  /** The version's KeyValue as it is stored: a view of its whole block. */
  encoded(row: number): Uint8Array {
    return this.#blocks.read(this.#rows.get(row));
  }

  /** What the version wrote. */
  read(version: Version): etcd.KeyValue {
    const known = this.#read.get(version.row);
    if (known !== undefined) return known;
    const encoded = this.#blocks.read(version);
    if (version.bytes > readBytesMax) return etcd.keyValueWire.decode(encoded);
    const record = etcd.keyValueWire.decode(passing.copy(encoded));
    if (this.#read.size === readCount) this.#read.clear();
    this.#read.set(version.row, record);
    return record;
  }

  /** `name` is the key as a text, which whoever writes it has made already. */
  put(name: string, put: Put): void {
    const history = this.#setCount(name, oneMore);
    if (history.count === 1) history.created = this.#revision + 1;
    this.#write(history, put);
  }

  /** The key must exist. */
  delete(history: KeyHistory): void {
    history.count = 0;
    history.created = 0;
    this.#index.recount(history);
    this.#write(history, { key: spanFromName(history.key), value: noValue, lease: 0n });
  }

  /** False, and no new revision, where it changed nothing. */
  endRevision(): boolean {
    const { hasChanges } = this;
    if (hasChanges) this.#revision++;
    this.#changes = 0;
    return hasChanges;
  }

  /** Leaves revisions out: the next write has the one after this. */
  skipTo(revision: number): void {
    assert(!this.hasChanges && revision >= this.#revision, "revisions are skipped between writes");
    this.#revision = revision;
  }

  /** @yields the versions of the revision that is being written */
  *uncommitted(): Generator<Version, undefined> {
    for (let at = this.#logged - this.#changes; at < this.#logged; at++) {
      yield this.#rows.get(this.#log[at] ?? 0);
    }
  }

  /**
   * All versions from a revision on that is not compacted, in order.
   * @yields a version
   */
  *since(revision: number): Generator<Version, undefined> {
    for (let at = this.#logIndexOf(revision); at < this.#logged; at++) {
      yield this.#rows.get(this.#log[at] ?? 0);
    }
  }

  /** From now on nobody may ask for what was before the revision; `clean` removes it. */
  compact(revision: number): void {
    this.#compacted = revision;
    this.#cleaningFrom = "";
    const gone = this.#logIndexOf(revision);
    this.#log.copyWithin(0, gone, this.#logged);
    this.#logged -= gone;
  }

  /**
   * Removes what the compaction made obsolete, looking at no more than `max` keys and versions;
   * false when all is clean. It waits for reads that began before the compaction.
   */
  clean(max: number): boolean {
    if (this.#cleaned === this.#compacted) return false;
    for (const pin of this.#pins) if (pin.compactRevision < this.#compacted) return true;
    this.#cleaningFor = this.#compacted;
    let left = max;
    for (const batch of this.batches({ from: this.#cleaningFrom, to: endless })) {
      for (const history of batch) {
        const removed = this.#cleanKey(history, left);
        this.#cleaningFrom = removed < left ? `${history.key}\0` : history.key;
        left -= Math.max(1, removed);
        if (left === 0) return true;
      }
    }
    this.#cleaned = this.#compacted;
    return false;
  }

  /** One entry of the table; they come in the order of revisions, after `restore`. */
  load(key: Uint8Array, entry: Uint8Array): readonly etcd.KeyValue[] {
    const records = [...recordsIn(entry)];
    const block = this.#blocks.load(key, records.length);
    return records.map(({ main, sub, record: whole }) => {
      const encoded = whole.subarray(headerBytes);
      const record = etcd.keyValueWire.decode(encoded);
      const history = this.#setCount(latin1FromBytes(record.key), () => Number(record.version));
      history.created = Number(record.createRevision);
      const bytes = encoded.length + versionKeyBytes;
      const offset = whole.byteOffset - entry.byteOffset;
      this.#add({ history, main, sub, isDeletion: !history.isCounted, bytes, block, offset });
      return record;
    });
  }

  restore(state: {
    readonly revision: number;
    readonly compactRevision: number;
    readonly cleanedRevision: number;
  }): void {
    this.#revision = state.revision;
    this.#compacted = state.compactRevision;
    this.#cleaned = state.cleanedRevision;
  }

  /** All writes since the last call, and what to call when they are in the engine. */
  takeWrites(): { readonly writes: Iterable<TableWrite>; readonly saved: () => void } {
    this.#unsavedBytes = 0;
    this.#removedBytes = 0;
    return this.#blocks.takeWrites();
  }

  /** Where in the log the first version stands that is not older than the revision. */
  #logIndexOf(revision: number): number {
    return this.#rows.countUntil(this.#log.subarray(0, this.#logged), revision - 1);
  }

  /** A new key enters the index with its count, so that its place is looked for once. */
  #setCount(key: string, next: (count: number) => number): KeyHistory {
    const known = this.#histories.get(key);
    const history = known ?? this.#createHistory(key);
    const { isCounted } = history;
    history.count = next(history.count);
    if (known === undefined) {
      this.#histories.set(key, history);
      this.#index.insert(history);
    } else if (history.isCounted !== isCounted) this.#index.recount(history);
    return history;
  }

  #createHistory(key: string): KeyHistory {
    return this.#rows.histories.add((number) => new KeyHistory(key, { all: this.#rows, number }));
  }

  #write(history: KeyHistory, { key, value, lease }: Put): void {
    const main = this.#revision + 1;
    const sub = this.#changes++;
    const { created: createRevision, count: version } = history;
    const written = { main, sub, key, createRevision, version, value, lease };
    const { block, offset, length } = this.#blocks.add(written);
    const bytes = length + versionKeyBytes;
    this.#add({ history, main, sub, isDeletion: version === 0, bytes, block, offset });
    this.#unsavedBytes += bytes;
  }

  #add(version: VersionRow<KeyHistory>): void {
    const row = version.history.add(version);
    this.#bytes += version.bytes;
    if (version.main < this.#compacted) return;
    if (this.#logged === this.#log.length) {
      const grown = new Int32Array(2 * this.#logged);
      grown.set(this.#log);
      this.#log = grown;
    }
    this.#log[this.#logged++] = row;
  }

  /** Returns how many versions it removed. */
  #cleanKey(history: KeyHistory, max: number): number {
    const rows = history.takeReplaced({ revision: this.#compacted, max });
    for (const row of rows) {
      const version = this.#rows.get(row);
      this.#unsavedBytes += this.#blocks.remove(version);
      this.#bytes -= version.bytes;
      this.#removedBytes += version.bytes;
      this.#rows.remove(row);
      this.#read.delete(row);
    }
    if (history.newest !== undefined) return rows.length;
    this.#index.remove(history.key);
    this.#histories.delete(history.key);
    this.#rows.histories.remove(history);
    return rows.length;
  }
}
