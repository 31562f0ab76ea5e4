/**
 * All kept versions of all keys. The index of keys and revisions lies in memory, what was written
 * lies in the engine by revision. Writes belong to the next revision until `endRevision`.
 */
import { bytesFromLatin1, emptyBytes, latin1FromBytes, passing } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import type { TableWrite } from "#ports";
import { KeyHistory, type Version } from "./key-history.ts";
import { endless, type KeyRange } from "./key-range.ts";
import { SortedEntries } from "./sorted-entries.ts";
import { versionKeyBytes } from "./table-keys.ts";
import { VersionBlocks, type CommittedValues } from "./version-blocks.ts";
import { headerBytes, recordsIn, spanOf, type Put } from "./version-records.ts";
import { VersionRows, type VersionRow } from "./version-rows.ts";

/** Of the versions that were read last, so many are kept, unless they are larger. */
const readCount = 1024;
const readBytesMax = 4096;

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

  get hasChanges(): boolean {
    return this.#changes > 0;
  }

  history(key: string): KeyHistory | undefined {
    return this.#histories.get(key);
  }

  histories(range: KeyRange): Iterable<KeyHistory> {
    return this.#index.within(range);
  }

  /** How many keys of the range exist now. */
  count(range: KeyRange): number {
    return this.#index.count(range);
  }

  /** As they are stored, with versions that a compaction has not removed from them yet. */
  blocksUntil(revision: number): Iterable<Uint8Array> {
    return this.#blocks.until(revision);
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
    this.#setCount(history.key, () => 0);
    history.created = 0;
    const key = spanOf(bytesFromLatin1(history.key));
    this.#write(history, { key, value: spanOf(emptyBytes), lease: 0n });
  }

  /** False, and no new revision, where it changed nothing. */
  endRevision(): boolean {
    const { hasChanges } = this;
    if (hasChanges) this.#revision++;
    this.#changes = 0;
    return hasChanges;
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

  /** Removes what the compaction made superfluous, of so many keys; false when all is clean. */
  clean(keysMax: number): boolean {
    if (this.#cleaned === this.#compacted) return false;
    const left = this.#index.within({ from: this.#cleaningFrom, to: endless });
    const histories: KeyHistory[] = [];
    for (const history of left) if (histories.push(history) > keysMax) break;
    const next = histories.splice(keysMax)[0]?.key;
    for (const history of histories) this.#cleanKey(history);
    this.#cleaningFrom = next ?? "";
    if (next === undefined) this.#cleaned = this.#compacted;
    return next !== undefined;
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
      this.#add({ history, main, sub, isDeletion: !history.isCounted, bytes, block });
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
  takeWrites(): { readonly writes: readonly TableWrite[]; readonly saved: () => void } {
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
    const { block, length } = this.#blocks.add(written);
    const bytes = length + versionKeyBytes;
    this.#add({ history, main, sub, isDeletion: version === 0, bytes, block });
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

  #cleanKey(history: KeyHistory): void {
    for (const row of history.takeReplaced(this.#compacted)) {
      const version = this.#rows.get(row);
      this.#unsavedBytes += this.#blocks.remove(version);
      this.#bytes -= version.bytes;
      this.#removedBytes += version.bytes;
      this.#rows.remove(row);
      this.#read.delete(row);
    }
    if (history.newest !== undefined) return;
    this.#index.remove(history.key);
    this.#histories.delete(history.key);
    this.#rows.histories.remove(history);
  }
}
