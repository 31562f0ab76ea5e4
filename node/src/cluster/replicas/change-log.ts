/**
 * The CRDT states of all replicated keys, in a second multi-version store. Its history is the
 * change log that peers follow, and its revisions are the log's positions. A slow peer therefore
 * needs no queue, and clients' compactions do not affect it.
 */
import { bytesFromLatin1, equalBytes, type Work } from "@pyralog/chain/base";
import {
  bool,
  bytes,
  embedded,
  message,
  safeUint64,
  Writer,
  type MessageValue,
} from "@pyralog/chain/codec";
import {
  absent,
  fingerprintOf,
  isTombstone,
  keyStateWire,
  sumOfFingerprints,
  withRevisions,
  type KeyState,
} from "#cluster/crdt";
import {
  changeLogKeys,
  decodeState,
  endless,
  joined,
  nothingUnsaved,
  replicaKeyPrefix,
  spanFromName,
  spanOf,
  stateKey,
  Versions,
  type KeyHistory,
  type KeyRange,
  type StorageOptions,
  type StoredMap,
  type UnsavedIndex,
  type Version,
} from "#cluster/mvcc";
import type { Change } from "./commands.ts";
import type { Replica } from "./replica.ts";
import { Tombstones } from "./tombstones.ts";

const liveBytesName = "bytes";
const fingerprintSlots = 2 ** 19;

const recordWire = message("pyralog.cluster.ChangeRecord", {
  state: bytes(1),
  /** The dot of the transaction that made the change. */
  actor: safeUint64(2),
  counter: safeUint64(3),
  /** The actor of the peer that sent it; zero for a local one. */
  source: safeUint64(4),
  /** An upper bound on the times of the transaction and of the state's entries. */
  time: safeUint64(5),
  isTombstone: bool(6),
});
type ChangeRecord = MessageValue<typeof recordWire>;

/** etcd's KeyValue, read without its bigints. */
const storedWire = message("pyralog.cluster.StoredChange", {
  create: safeUint64(2),
  mod: safeUint64(3),
  version: safeUint64(4),
  record: embedded(5, recordWire),
});

/** The store copies what it is given, so each change is encoded into the same two buffers. */
const [stateWriter, recordWriter] = [new Writer(), new Writer()];

export type Cause = Pick<ChangeRecord, "actor" | "counter" | "source" | "time">;

export interface LoggedChange extends Cause, Change {
  readonly position: number;
}

interface NewState {
  readonly key: string;
  readonly state: KeyState;
  readonly cause: Cause;
  /** The state's encoding, if the caller has it. */
  readonly encoded?: Uint8Array | undefined;
}

/** The digest and count of the existing keys in a range. */
export interface RangeSummary {
  readonly range: KeyRange;
  readonly digest: number;
  readonly count: number;
}

/** A range as of a position that has not been trimmed. */
interface Snapshot {
  readonly range: KeyRange;
  readonly position: number;
  /** For digests that are compared with a cluster of feature level 1. */
  readonly omitsRevisions?: boolean;
}

export class ChangeLog {
  readonly #versions: Versions;
  readonly #map: StoredMap;
  readonly #tombstones: Tombstones;
  readonly #prefixOf: (key: string) => string | undefined;
  /** A direct-mapped cache: a change's position, its index there, and its fingerprint. */
  #fingerprints: Float64Array | undefined;
  #liveBytes = 0;

  constructor(parts: {
    readonly storage: Omit<StorageOptions, "keys">;
    readonly map: StoredMap;
    readonly prefixOf: (key: string) => string | undefined;
  }) {
    const { storage, map } = parts;
    this.#map = map;
    this.#tombstones = new Tombstones(map);
    this.#prefixOf = parts.prefixOf;
    this.#versions = new Versions({ ...storage, keys: changeLogKeys });
  }

  /** The last complete position. */
  get position(): number {
    return this.#versions.revision;
  }

  /** Changes up to this position are trimmed. */
  get trimmed(): number {
    return Math.max(1, this.#versions.compactRevision);
  }

  get store(): Pick<
    Versions,
    "bytes" | "removedBytes" | "unsavedBytes" | "clean" | "isClean" | "storage"
  > {
    return this.#versions;
  }

  /** The size of the newest states; the rest of the store is history. */
  get liveBytes(): number {
    return this.#liveBytes;
  }

  load(tableKey: Uint8Array, value: Uint8Array): void {
    const key = tableKey.subarray(replicaKeyPrefix.length);
    if (equalBytes(key, stateKey)) return this.#versions.restore(decodeState(value));
    this.#versions.load([key, value], (name, record) => this.#loadVersion(name, record));
  }

  /** Finds the tombstones of a table that was saved without the map. */
  #loadVersion(
    key: string,
    record: { readonly main: number; readonly sub: number; readonly value: Uint8Array },
  ): void {
    if (this.#map.isComplete) return;
    this.#tombstones.delete(key);
    const prefix = recordWire.decode(record.value).isTombstone ? this.#prefixOf(key) : undefined;
    const { main, sub } = record;
    if (prefix !== undefined) this.#tombstones.add({ prefix, key, main, sub });
  }

  loaded(): void {
    const saved = this.#map.isComplete ? (this.#map.get(liveBytesName) ?? "0") : undefined;
    this.#liveBytes = Number(saved ?? 0);
    if (saved !== undefined) return;
    for (const batch of this.#versions.batches({ from: "", to: endless })) {
      for (const history of batch) this.#liveBytes += newestOf(history)?.bytes ?? 0;
    }
  }

  /** Includes the changes of the open revision. */
  stateOf(key: string): KeyState | undefined {
    return this.#stateIn(newestOf(this.#versions.history(key)));
  }

  committedStateOf(key: string): KeyState | undefined {
    return this.#stateIn(this.#versions.history(key)?.at(this.position));
  }

  write(replica: Replica, { key, state, cause, encoded }: NewState): void {
    let { time } = cause;
    for (const entry of state.entries) time = Math.max(time, entry.time);
    if (encoded === undefined) keyStateWire.write(stateWriter, state);
    const record: ChangeRecord = {
      state: encoded ?? stateWriter.view(),
      actor: cause.actor,
      counter: cause.counter,
      source: cause.source,
      time,
      isTombstone: isTombstone(state),
    };
    this.#forget(replica, key);
    recordWire.write(recordWriter, record);
    const value = spanOf(recordWriter.view());
    const { bytes: bytesBefore, present } = this.#versions;
    this.#versions.put(key, { key: spanFromName(key), value, lease: 0n });
    this.#liveBytes += this.#versions.bytes - bytesBefore;
    replica.logged = this.position + 1;
    if (!record.isTombstone) return;
    this.#tombstones.add({ prefix: replica.key, key, ...present });
    replica.tombstones++;
  }

  /** Removes a key's state without replicating the removal. */
  erase(replica: Replica | undefined, key: string): void {
    const history = this.#versions.history(key);
    if (history === undefined || history.count === 0) return;
    this.#forget(replica, key);
    this.#versions.delete(history);
  }

  endRevision(): void {
    this.#versions.endRevision();
  }

  /** The prefix's tombstones up to a position; each may be erased meanwhile. */
  tombstonesUntil(replica: Replica, position: number): Generator<string, undefined> {
    return this.#tombstones.until(replica, position);
  }

  /** @yields the keys of a range that have a state, in batches between which they may change */
  *keysIn(range: KeyRange): Generator<readonly string[], undefined> {
    for (const batch of this.#versions.batches(range)) {
      yield batch.filter(({ count }) => count > 0).map(({ key }) => key);
    }
  }

  /** @yields the key and position of each complete change after a position, of all prefixes */
  *after(position: number): Generator<Version, undefined> {
    for (const version of this.#versions.since(position + 1)) {
      if (version.main > this.position) return;
      if (!version.isDeletion) yield version;
    }
  }

  read(version: Version): LoggedChange {
    const { state, actor, counter, source, time } = this.#recordIn(version);
    const key = bytesFromLatin1(version.history.key);
    return { key, state, actor, counter, source, time, position: version.main };
  }

  trim(position: number): void {
    this.#versions.compact(position);
  }

  /** @yields the states of a snapshot, tombstones included, in batches */
  *contents({ range, position }: Snapshot): Generator<readonly Version[], undefined> {
    for (const batch of this.#versions.batches(range)) {
      yield batch.flatMap((history) => history.at(position) ?? []);
    }
  }

  /**
   * Divides a snapshot into adjacent ranges of `keysMax` keys each.
   * @yields between batches of keys
   */
  *summarize(snapshot: Snapshot, keysMax: number): Work<readonly RangeSummary[]> {
    const summaries: RangeSummary[] = [];
    let [from, digest, count] = [snapshot.range.from, 0, 0];
    for (const batch of this.contents(snapshot)) {
      for (const version of batch) {
        const fingerprint = this.#fingerprintOf(version, snapshot.omitsRevisions === true);
        if (fingerprint === 0) continue;
        if (count === keysMax) {
          summaries.push({ range: { from, to: version.history.key }, digest, count });
          [from, digest, count] = [version.history.key, 0, 0];
        }
        digest = sumOfFingerprints(digest, fingerprint);
        count++;
      }
      yield;
    }
    return [...summaries, { range: { from, to: snapshot.range.to }, digest, count }];
  }

  takeWrites(isWhole: boolean): UnsavedIndex {
    const { revision, compactRevision, cleanedRevision, storage } = this.#versions;
    // A cluster that has never replicated stores nothing here.
    if (revision === 1) return nothingUnsaved;
    const liveBytes = String(this.#liveBytes);
    if (this.#map.get(liveBytesName) !== liveBytes) this.#map.set(liveBytesName, liveBytes);
    const state = storage.stateWrite({
      appliedIndex: 0,
      revision,
      compactRevision,
      cleanedRevision,
    });
    const taken = storage.takeWrites(isWhole);
    return { ...taken, writes: joined([[state], taken.writes]) };
  }

  #forget(replica: Replica | undefined, key: string): void {
    const newest = newestOf(this.#versions.history(key));
    if (newest === undefined) return;
    this.#liveBytes -= newest.bytes;
    const wasTombstone = this.#tombstones.delete(key);
    // A prefix that is being swept has stopped counting.
    if (wasTombstone && replica?.isTracked === true) replica.tombstones--;
  }

  #fingerprintOf(version: Version, omitsRevisions: boolean): number {
    const { history, main, sub } = version;
    if (omitsRevisions) {
      return fingerprintOf(history.key, withRevisions(this.#stateIn(version) ?? absent, undefined));
    }
    const cache = (this.#fingerprints ??= new Float64Array(3 * fingerprintSlots));
    const at = 3 * ((Math.imul(main, 0x9e37_79b1) + sub) & (fingerprintSlots - 1));
    if (cache[at] === main && cache[at + 1] === sub) return cache[at + 2] ?? 0;
    const state = keyStateWire.decode(this.#recordIn(version).state);
    const fingerprint = fingerprintOf(history.key, state);
    cache.set([main, sub, fingerprint], at);
    return fingerprint;
  }

  #stateIn(version: Version | undefined): KeyState | undefined {
    return version === undefined ? undefined : keyStateWire.decode(this.#recordIn(version).state);
  }

  #recordIn({ row }: Version): ChangeRecord {
    return storedWire.decode(this.#versions.encoded(row)).record;
  }
}

/** Undefined if the key does not exist. */
export function newestOf(history: KeyHistory | undefined): Version | undefined {
  return history !== undefined && history.count > 0 ? history.newest : undefined;
}
