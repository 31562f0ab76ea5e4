/**
 * One cluster's secondary indexes: follows every version that is written or removed, and adds the
 * records from before an index in batches. Tables that index the same field share the index.
 */
import { bytesFromLatin1, defined, latin1FromBytes, type Work } from "@pyralog/chain/base";
import {
  bool,
  bytes,
  etcd,
  message,
  safeUint64,
  string,
  type MessageValue,
} from "@pyralog/chain/codec";
import { parseColumnType, RecordFields, tableLimits } from "#cluster/columns";
import {
  keysPerStep,
  rangeUnder,
  spanOf,
  type MachineStore,
  type Place,
  type Row,
  type StoredMap,
  type VersionObserver,
  type Versions,
} from "#cluster/mvcc";
import { rangeOfPrefix } from "#cluster/replicas";
import {
  droppedFolder,
  entriesOf,
  shortened,
  sizeKeyOf,
  sortKeyOf,
  stampOf,
  type IndexedColumn,
} from "./index-entries.ts";
import { indexPageWire, readPage, type IndexPage, type IndexRead } from "./index-read.ts";
import { PrefixMap } from "./prefix-map.ts";

export type IndexName = Pick<IndexRead, "prefix" | "column" | "type">;

const buildWire = message("pyralog.cluster.IndexBuild", {
  id: safeUint64(1),
  prefix: bytes(2),
  column: string(3),
  type: string(4),
  /** The revision at its creation, and the first that it serves. */
  since: safeUint64(5),
  isReady: bool(6),
  /** The first key that the build has not reached. */
  from: bytes(7),
  keysDone: safeUint64(8),
  keysTotal: safeUint64(9),
});
type Build = MessageValue<typeof buildWire>;

interface Index extends IndexedColumn {
  readonly prefix: string;
  /** What the keys of its entries start with. */
  readonly head: string;
  build: Build;
  bytes: number;
}

export interface IndexParts {
  readonly store: MachineStore;
  readonly map: StoredMap;
  readonly versions: Versions;
}

const folder = "tables/index/";
const lastIdName = "tables/last-index";

export class Indexes implements VersionObserver {
  readonly #parts: IndexParts;
  readonly #byName = new Map<string, Index>();
  #byPrefix = new PrefixMap<Index>([]);
  readonly #fields = new RecordFields();
  #bytes = 0;
  #hasDropped = false;

  constructor(parts: IndexParts) {
    this.#parts = parts;
    parts.versions.observer = this;
  }

  /** Members differ in it, as they do in the compacted versions that they have removed. */
  get bytes(): number {
    return this.#bytes;
  }

  get isClean(): boolean {
    return !this.#hasDropped;
  }

  loaded(): void {
    const { store, map } = this.#parts;
    for (const [, encoded] of store.scan(folder)) this.#add(buildWire.decode(encoded));
    this.#byPrefix = new PrefixMap([...this.#byName.values()]);
    this.#hasDropped = map.first(rangeUnder(droppedFolder)) !== undefined;
  }

  /** Call before the map's changes are taken. */
  saveSizes(): void {
    const { map } = this.#parts;
    for (const { id, bytes: size } of this.#byName.values()) {
      if (map.get(sizeKeyOf(id)) !== String(size)) map.set(sizeKeyOf(id), String(size));
    }
  }

  /** Begins the indexes that are new, and drops those that are not wanted any more. */
  keep(wanted: readonly IndexName[]): void {
    const names = new Set(wanted.map(nameOf));
    for (const [name, index] of this.#byName) if (!names.has(name)) this.#drop(name, index);
    for (const one of wanted) if (!this.#byName.has(nameOf(one))) this.#begin(one);
    this.#byPrefix = new PrefixMap([...this.#byName.values()]);
  }

  statusOf(name: IndexName): etcd.TableIndex {
    const index = this.#byName.get(nameOf(name));
    const { isReady, keysDone, keysTotal } = index?.build ?? buildWire.empty();
    return {
      column: name.column,
      state: isReady ? "ready" : "building",
      keysDone: isReady ? keysTotal : Math.min(keysDone, keysTotal),
      keysTotal,
      bytes: index?.bytes ?? 0,
    };
  }

  /** The caller has checked that the revision is retained. */
  read(read: IndexRead): IndexPage {
    const index = this.#byName.get(nameOf(read));
    const isUsable = index?.build.isReady === true && read.revision >= index.build.since;
    return isUsable ? readPage({ ...this.#parts, index }, read) : indexPageWire.empty();
  }

  /** The version is its key's newest. */
  added(key: string, version: Place & { readonly value: etcd.Span }): void {
    const indexes = this.#byPrefix.holding(key);
    if (indexes.length === 0 || !this.#fields.read(version.value)) return;
    const stamp = stampOf(version);
    for (const index of indexes) {
      const entry = this.#entryOf(index, key);
      if (entry !== undefined) this.#set(index, [entry, stamp]);
    }
  }

  /** The version can still be read. */
  removing(key: string, row: Row): void {
    const indexes = this.#byPrefix.holding(key);
    if (indexes.length === 0 || row.isDeletion || !this.#readFields(row)) return;
    const stamp = stampOf(row);
    for (const index of indexes) {
      const entry = this.#entryOf(index, key);
      if (entry === undefined || this.#parts.map.get(entry) !== stamp) continue;
      this.#parts.map.delete(entry);
      this.#grow(index, -entry.length - stamp.length);
    }
  }

  /** For the leader to propose. It names its end, since members hold different deleted keys. */
  nextBatch(): etcd.IndexBatch | undefined {
    const index = [...this.#byName.values()].find(({ build }) => !build.isReady);
    if (index === undefined) return undefined;
    const { from, since } = index.build;
    const range = { from: latin1FromBytes(from), to: rangeOfPrefix(index.prefix).to };
    let [visited, keys, size] = [0, 0, 0];
    for (const batch of this.#parts.versions.batches(range)) {
      for (const history of batch) {
        if (visited++ === tableLimits.batchKeysMax || size >= tableLimits.batchBytesMax) {
          return { index: index.id, from, to: bytesFromLatin1(history.key), keys };
        }
        const version = history.at(since);
        keys += version === undefined ? 0 : 1;
        size += version?.bytes ?? 0;
      }
    }
    return { index: index.id, from, to: new Uint8Array(), keys };
  }

  /**
   * Adds the versions that the keys had at the index's creation; it has seen all later ones.
   * @yields between batches of keys
   */
  *build({ index: id, from, to, keys }: etcd.IndexBatch): Work<void> {
    const index = [...this.#byName.values()].find((one) => one.id === id);
    if (index?.build.isReady !== false) return;
    const start = latin1FromBytes(from);
    if (start !== latin1FromBytes(index.build.from)) return;
    const isReady = to.length === 0;
    const range = {
      from: start,
      to: isReady ? rangeOfPrefix(index.prefix).to : latin1FromBytes(to),
    };
    for (const batch of this.#parts.versions.batches(range)) {
      for (const history of batch) {
        const row = history.at(index.build.since)?.row;
        if (row !== undefined) this.#addOld(index, { key: history.key, row });
      }
      if (batch.length === keysPerStep) yield;
    }
    const keysDone = index.build.keysDone + keys;
    index.build = this.#saved({ ...index.build, isReady, from: to, keysDone });
  }

  /** Removes at most `max` entries of dropped indexes. Returns false when done. */
  clean(max: number): boolean {
    const { map } = this.#parts;
    const [mark, head] = (this.#hasDropped && map.first(rangeUnder(droppedFolder))) || [];
    this.#hasDropped = mark !== undefined;
    if (mark === undefined || head === undefined) return false;
    let left = max;
    for (const [entry] of map.within(rangeUnder(head))) {
      if (left-- === 0) return true;
      map.delete(entry);
    }
    map.delete(mark);
    return true;
  }

  #addOld(index: Index, { key, row }: { key: string; row: Row }): void {
    const entry = this.#readFields(row) ? this.#entryOf(index, key) : undefined;
    if (entry !== undefined && this.#parts.map.get(entry) === undefined) {
      this.#set(index, [entry, stampOf(row)]);
    }
  }

  #readFields(row: Row): boolean {
    return this.#fields.read(
      spanOf(etcd.keyValueWire.decode(this.#parts.versions.encoded(row)).value),
    );
  }

  /** For the record that was read last. */
  #entryOf(index: Index, key: string): string | undefined {
    const sortKey = sortKeyOf(index, this.#fields);
    // `join` makes a flat string, which compares faster and keeps no other string alive.
    return sortKey === undefined ? undefined : [index.head, shortened(sortKey), "\0", key].join("");
  }

  #set(index: Index, [entry, stamp]: readonly [string, string]): void {
    if (this.#parts.map.set(entry, stamp)) this.#grow(index, entry.length + stamp.length);
  }

  #grow(index: Index, size: number): void {
    index.bytes += size;
    this.#bytes += size;
  }

  #begin(name: IndexName): void {
    const { store, versions } = this.#parts;
    const id = Number(latin1FromBytes(store.get(lastIdName) ?? new Uint8Array())) + 1;
    store.set(lastIdName, bytesFromLatin1(String(id)));
    const keysTotal = versions.count(rangeOfPrefix(latin1FromBytes(name.prefix)));
    const start = { since: versions.revision, from: name.prefix, keysDone: 0, keysTotal };
    this.#add(this.#saved({ ...name, ...start, id, isReady: keysTotal === 0 }));
  }

  #add(build: Build): void {
    const { id, column } = build;
    const type = defined(parseColumnType(build.type), "an index has a known type");
    const prefix = latin1FromBytes(build.prefix);
    const index = { id, column, type, prefix, head: entriesOf(id), build, bytes: 0 };
    this.#byName.set(nameOf(build), index);
    this.#grow(index, Number(this.#parts.map.get(sizeKeyOf(id)) ?? 0));
  }

  #drop(name: string, index: Index): void {
    const { store, map } = this.#parts;
    this.#byName.delete(name);
    this.#grow(index, -index.bytes);
    store.delete(noteOf(index.id));
    map.delete(sizeKeyOf(index.id));
    map.set(droppedFolder + index.head, index.head);
    this.#hasDropped = true;
  }

  /** Returns a copy, which keeps no log entry alive. */
  #saved(build: Build): Build {
    const encoded = buildWire.encode(build).slice();
    this.#parts.store.set(noteOf(build.id), encoded);
    return buildWire.decode(encoded);
  }
}

/** The names sort by id. */
function noteOf(id: number): string {
  return folder + String(id).padStart(16, "0");
}

export function nameOf({ prefix, column, type }: IndexName): string {
  return `${type}\0${column}\0${latin1FromBytes(prefix)}`;
}
