/**
 * One cluster's secondary indexes. An index covers the versions before its build's position, by key
 * and then by revision, and follows each one that is added or removed there. Tables that index the
 * same field share the index.
 */
import {
  bytesFromLatin1,
  defined,
  emptyBytes,
  latin1FromBytes,
  type Work,
} from "@pyralog/chain/base";
import {
  bytes,
  etcd,
  message,
  optional,
  safeUint64,
  string,
  type MessageValue,
} from "@pyralog/chain/codec";
import { parseColumnType, RecordFields, tableLimits } from "#cluster/columns";
import {
  endless,
  keysPerStep,
  rangeUnder,
  spanOf,
  type CommittedValues,
  type MachineStore,
  type Place,
  type Row,
  type StoredMap,
  type Version,
  type VersionObserver,
  type Versions,
} from "#cluster/mvcc";
import { rangeOfPrefix } from "#cluster/replicas";
import { EntryStore } from "./entry-store.ts";
import { entryOf, headOf, type IndexedColumn } from "./index-entries.ts";
import { indexPageWire, readPage, type IndexPage, type IndexRead } from "./index-read.ts";
import { PrefixMap } from "./prefix-map.ts";

export type IndexName = Pick<IndexRead, "prefix" | "column" | "type">;

const buildWire = message("pyralog.cluster.IndexBuild", {
  id: safeUint64(1),
  prefix: bytes(2),
  column: string(3),
  type: string(4),
  /** The first version that the build has not reached; absent when the index is ready. */
  next: optional(5, etcd.indexPositionWire),
  keysDone: safeUint64(6),
  keysTotal: safeUint64(7),
});
type Build = MessageValue<typeof buildWire>;

interface Position {
  readonly key: string;
  readonly revision: number;
}

interface Index extends IndexedColumn {
  readonly prefix: string;
  build: Build;
  /** The build's position, which also advances within a log entry. */
  next: Position;
  bytes: number;
}

export interface IndexParts {
  readonly committed: CommittedValues;
  readonly store: MachineStore;
  readonly map: StoredMap;
  readonly versions: Versions;
}

const folder = "tables/index/";
const lastIdName = "tables/last-index";
/** In the map, by an index's head, since members differ in them: its size; that it was dropped. */
const [sizeFolder, droppedFolder] = ["y", "z"];

export class Indexes implements VersionObserver {
  readonly #parts: IndexParts;
  readonly #entries: EntryStore;
  readonly #byName = new Map<string, Index>();
  #byPrefix = new PrefixMap<Index>([]);
  readonly #fields = new RecordFields();
  #bytes = 0;
  #hasDropped = false;

  constructor(parts: IndexParts) {
    this.#parts = parts;
    this.#entries = new EntryStore(parts.committed);
    parts.versions.observer = this;
  }

  /** For the quota. Each retained version counts for an entry, although several may share one. */
  get bytes(): number {
    return this.#bytes;
  }

  get unsavedBytes(): number {
    return this.#entries.unsavedBytes;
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
  takeWrites(): ReturnType<EntryStore["takeWrites"]> {
    const { map } = this.#parts;
    for (const { head, bytes: size } of this.#byName.values()) {
      if (map.get(sizeFolder + head) !== String(size)) map.set(sizeFolder + head, String(size));
    }
    return this.#entries.takeWrites();
  }

  /** Begins the indexes that are new, and drops those that are not wanted any more. */
  keep(wanted: readonly IndexName[]): void {
    const names = new Set(wanted.map(nameOf));
    for (const [name, index] of this.#byName) if (!names.has(name)) this.#drop(name, index);
    for (const one of wanted) if (!this.#byName.has(nameOf(one))) this.#begin(one);
    this.#byPrefix = new PrefixMap([...this.#byName.values()]);
  }

  statusOf(name: IndexName): etcd.TableIndex {
    const index = defined(this.#byName.get(nameOf(name)), "a table's indexes are kept");
    const { next, keysDone, keysTotal } = index.build;
    return {
      column: name.column,
      state: next === undefined ? "ready" : "building",
      keysDone,
      keysTotal: next === undefined ? keysDone : Math.max(keysDone, keysTotal),
      bytes: index.bytes,
    };
  }

  /** The caller has checked that the revision is retained. */
  read(read: IndexRead): IndexPage {
    const index = this.#byName.get(nameOf(read));
    if (index === undefined || index.build.next !== undefined) return indexPageWire.empty();
    return readPage({ index, entries: this.#entries, versions: this.#parts.versions }, read);
  }

  /** The version is its key's newest. */
  added(key: string, version: Place & { readonly value: etcd.Span }): void {
    const indexes = this.#byPrefix.holding(key);
    if (indexes.length === 0 || !this.#fields.read(version.value)) return;
    for (const index of indexes) {
      if (isBefore({ key, revision: version.main }, index.next))
        this.#enter(index, { key, place: version });
    }
  }

  /** The version is its key's oldest, and can still be read. */
  removing(key: string, place: Row): void {
    const indexes = this.#byPrefix.holding(key);
    if (indexes.length === 0 || !this.#readFields(place)) return;
    for (const index of indexes) {
      const isCovered = isBefore({ key, revision: place.main }, index.next);
      const entry = isCovered ? entryOf(index, { key, place, fields: this.#fields }) : undefined;
      if (entry === undefined) continue;
      const [name, value] = entry;
      this.#grow(index, -name.length - value.length);
      if (this.#entries.get(name) === value) this.#entries.set(name, undefined);
    }
  }

  /** For the leader to propose. It names its end, since members hold different old versions. */
  nextBatch(): etcd.IndexBatch | undefined {
    // A small index need not wait for a large one.
    const [index] = [...this.#byName.values()]
      .filter(({ build }) => build.next !== undefined)
      .toSorted((one, other) => one.build.keysDone - other.build.keysDone);
    if (index === undefined) return undefined;
    const batch = { index: index.build.id, from: index.build.next, to: undefined, keys: 0 };
    let [count, size] = [0, 0];
    for (const { history, main, row, isDeletion, bytes: own } of this.#versionsAfter(index)) {
      const position = { key: history.key, revision: main };
      const isFull = count++ >= tableLimits.batchKeysMax || size >= tableLimits.batchBytesMax;
      if (isFull && isBefore(index.next, position)) {
        return { ...batch, to: { key: bytesFromLatin1(history.key), revision: main } };
      }
      if (!isDeletion && history.isNewest(row)) batch.keys++;
      size += own;
    }
    return batch;
  }

  /** @yields between batches of versions, when a compaction may remove some */
  *build({ index: id, from, to, keys }: etcd.IndexBatch): Work<void> {
    const index = [...this.#byName.values()].find(({ build }) => build.id === id);
    if (index?.build.next === undefined) return;
    const [start, end] = [positionOf(from), positionOf(to)];
    if (isBefore(start, index.next) || isBefore(index.next, start)) return;
    while (this.#buildStep(index, end)) yield;
    index.next = end;
    index.build = this.#saved({ ...index.build, next: to, keysDone: index.build.keysDone + keys });
  }

  /** Removes at most `max` entries of dropped indexes. Returns false when done. */
  clean(max: number): boolean {
    const { map } = this.#parts;
    const [mark, from] = (this.#hasDropped && map.first(rangeUnder(droppedFolder))) || [];
    this.#hasDropped = mark !== undefined;
    if (mark === undefined || from === undefined) return false;
    const { to } = rangeOfPrefix(mark.slice(droppedFolder.length));
    let left = max;
    for (const [name] of this.#entries.within({ from, to })) {
      if (left-- === 0) {
        // Starting over would scan all the deletions so far.
        map.set(mark, name);
        return true;
      }
      this.#entries.set(name, undefined);
    }
    map.delete(mark);
    return true;
  }

  /** Returns false once the end is reached. */
  #buildStep(index: Index, end: Position): boolean {
    let [count, last] = [0, index.next];
    for (const { history, row } of this.#versionsAfter(index)) {
      const position = { key: history.key, revision: row.main };
      if (!isBefore(position, end)) break;
      if (count++ >= keysPerStep && isBefore(last, position)) {
        index.next = position;
        return true;
      }
      last = position;
      if (this.#readFields(row)) this.#enter(index, { key: history.key, place: row });
    }
    return false;
  }

  *#versionsAfter({ next, prefix }: Index): Generator<Version, undefined> {
    const range = { from: next.key, to: rangeOfPrefix(prefix).to };
    for (const batch of this.#parts.versions.batches(range)) {
      for (const history of batch)
        yield* history.since(history.key === next.key ? next.revision : 0);
    }
  }

  #readFields(row: Row): boolean {
    if (row.isDeletion) return false;
    const { value } = etcd.keyValueWire.decode(this.#parts.versions.encoded(row));
    return this.#fields.read(spanOf(value));
  }

  /** For the version whose fields were read last. */
  #enter(index: Index, { key, place }: { readonly key: string; readonly place: Place }): void {
    const entry = entryOf(index, { key, place, fields: this.#fields });
    if (entry === undefined) return;
    this.#entries.set(...entry);
    this.#grow(index, entry[0].length + entry[1].length);
  }

  #grow(index: Index, size: number): void {
    index.bytes += size;
    this.#bytes += size;
  }

  #begin(name: IndexName): void {
    const { store, versions } = this.#parts;
    const id = Number(latin1FromBytes(store.get(lastIdName) ?? emptyBytes)) + 1;
    store.set(lastIdName, bytesFromLatin1(String(id)));
    const keysTotal = versions.count(rangeOfPrefix(latin1FromBytes(name.prefix)));
    const next = { key: name.prefix, revision: 0 };
    this.#add(this.#saved({ ...name, id, next, keysDone: 0, keysTotal }));
  }

  #add(build: Build): void {
    const { column } = build;
    const type = defined(parseColumnType(build.type), "an index has a known type");
    const [prefix, head] = [latin1FromBytes(build.prefix), headOf(build.id)];
    const index = { column, type, prefix, head, build, next: positionOf(build.next), bytes: 0 };
    this.#byName.set(nameOf(build), index);
    this.#grow(index, Number(this.#parts.map.get(sizeFolder + head) ?? 0));
  }

  #drop(name: string, index: Index): void {
    const { store, map } = this.#parts;
    this.#byName.delete(name);
    this.#grow(index, -index.bytes);
    store.delete(noteOf(index.build));
    map.delete(sizeFolder + index.head);
    map.set(droppedFolder + index.head, index.head);
    this.#hasDropped = true;
  }

  /** Returns a copy, which keeps no log entry alive. */
  #saved(build: Build): Build {
    const encoded = buildWire.encode(build).slice();
    this.#parts.store.set(noteOf(build), encoded);
    return buildWire.decode(encoded);
  }
}

/** An absent position is after all keys. */
function positionOf(stored: Build["next"]): Position {
  return { key: stored ? latin1FromBytes(stored.key) : endless, revision: stored?.revision ?? 0 };
}

function isBefore(one: Position, other: Position): boolean {
  return one.key === other.key ? one.revision < other.revision : one.key < other.key;
}

/** The names sort by id. */
function noteOf({ id }: Build): string {
  return folder + String(id).padStart(16, "0");
}

export function nameOf({ prefix, column, type }: IndexName): string {
  return `${type}\0${column}\0${latin1FromBytes(prefix)}`;
}
