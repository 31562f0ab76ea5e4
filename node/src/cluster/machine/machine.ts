/**
 * The replicated state machine, with etcd's semantics: keys and their history, leases and alarms.
 * It applies committed entries in order and uses no clock, disk or network. Changes since the last
 * checkpoint are in memory, and are replayed from the log after a crash.
 */
import { assert, finish, ok, refused, type Result, type Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { createAcross } from "./cross-cluster/create-across.ts";
import type { CrossClusterState, ExternalKeys } from "./cross-cluster/cross-cluster-state.ts";
import {
  Alarms,
  checkRevision,
  type ClusterError,
  createRead,
  decodeState,
  featureLevel,
  hashVersions,
  joinUnsaved,
  keyspaceKeys,
  kindOfEntry,
  Lessor,
  noteFromKey,
  Notes,
  nothingUnsaved,
  PageCache,
  recordsOf,
  responseOf,
  SnapshotReads,
  StoredMap,
  Versions,
  Watches,
  type Answer,
  type CommittedValues,
  type KeyRange,
  type Keyspace,
  type KvHash,
  type Outcome,
  type UnsavedIndex,
  type Watcher,
} from "#cluster/mvcc";
import { Auth } from "#cluster/auth";
import { History, LogMoves } from "#cluster/history";
import { Replicas } from "#cluster/replicas";
import { ShardMachine } from "#cluster/shards";
import { Tables } from "#cluster/tables";
import { ClientRequests } from "./client-requests.ts";
import { ClusterIdentity } from "./cluster-identity.ts";
import { Features } from "./features.ts";
import { MachineStorage } from "./machine-storage.ts";
import { ReservedIds } from "./reserved-ids.ts";
import { ExternalWrites } from "./external-writes.ts";

/** In seconds. etcd's minimum with default timeouts: 1.5 election timeouts, rounded up. */
const leaseTtlMin = 2;

type Request = etcd.InternalRaftRequest;

const noRequest = etcd.internalRaftRequestWire.empty();
const whole = (request: Partial<Request>): Request => ({ ...noRequest, ...request });

export interface MachineOptions {
  readonly committed: CommittedValues;
  /** If omitted, the index is not saved: it stays in memory, and `load` builds it. */
  readonly cacheBytes?: number;
  /** Set for an external etcd, whose changes the caller writes to the keyspace itself. */
  readonly external?: (keyspace: Keyspace) => ExternalKeys;
}

interface Entry {
  readonly index: number;
  readonly request: etcd.InternalRaftRequest;
}

/** Entries may be applied while the writes are generated. Call `saved` before taking more. */
export interface Changes extends UnsavedIndex {
  /** The last entry that the changes include. */
  readonly index: number;
}

export class KeyValueMachine {
  readonly features: Features = new Features();
  readonly leases: Lessor;
  readonly alarms: Alarms;
  readonly outside: ExternalWrites;
  readonly ids: ReservedIds;
  readonly identity: ClusterIdentity;
  readonly auth: Auth;
  readonly across: CrossClusterState;
  readonly replicas: Replicas;
  readonly shards: ShardMachine;
  readonly reads: SnapshotReads;
  readonly storage: MachineStorage;
  readonly tables: Tables;
  readonly history: History;
  readonly #clients: ClientRequests;
  readonly #versions: Versions;
  readonly #notes = new Notes();
  readonly #map: StoredMap;
  readonly #isExternal: boolean;
  #watches: Watches;
  readonly #keyspace: Keyspace;
  #appliedIndex = 0;
  #isSaving = false;
  #successor: KeyValueMachine | undefined;

  constructor({ committed, cacheBytes, external }: MachineOptions) {
    const cache = new PageCache(cacheBytes, committed.prefetcher);
    const storage = { committed, cache, savesIndex: cacheBytes !== undefined };
    this.#versions = new Versions({ ...storage, keys: keyspaceKeys });
    this.#watches = new Watches(this.#versions);
    this.#map = new StoredMap(committed);
    this.#isExternal = external !== undefined;
    const level = (): number => this.features.level;
    this.leases = new Lessor({ store: this.#notes, map: this.#map, ttlMin: leaseTtlMin, level });
    this.alarms = new Alarms(this.#notes);
    this.outside = new ExternalWrites({ committed, store: this.#notes });
    this.ids = new ReservedIds(this.#notes);
    this.identity = new ClusterIdentity(this.#notes);
    this.#keyspace = { versions: this.#versions, leases: this.leases };
    this.reads = new SnapshotReads(this.#keyspace);
    this.tables = new Tables({ ...this.#keyspace, committed, store: this.#notes, map: this.#map });
    this.auth = new Auth(this.#notes, level);
    const keyspace = this.#keyspace;
    const shared = { store: this.#notes, keyspace, endRevision: () => this.#endRevision() };
    this.across = createAcross({ ...shared, machine: this, external: external?.(keyspace) });
    this.#clients = new ClientRequests(keyspace, this);
    const host = {
      ...shared,
      refusalOf: (request: Partial<Request>) => this.#refusalOf(whole(request)),
      answer: (request: Partial<Request>) => this.#answer(whole(request)),
      lockOf: (range: KeyRange) => this.across.lockOf(range) ?? this.shards.commits.lockOf(range),
      users: this.auth,
      map: this.#map,
      level,
      isExternal: this.#isExternal,
      wakeWatches: () => this.#watches.wakeAll(),
      prepareCheck: (request: Partial<Request>) => this.history.prepare(request),
      hasHistory: () => !this.history.isEmpty,
    };
    this.replicas = new Replicas(host, storage);
    const { replicas, reads, across, auth, identity } = this;
    this.history = new History({ ...host, committed, routes: replicas.routes, identity });
    const logs = new LogMoves(this.history.logs);
    this.shards = new ShardMachine(
      { ...host, replicas, reads, across, auth, logs, appliedIndex: () => this.#appliedIndex },
      () => this.#watches,
    );
    const stores = [this.replicas.log.store.storage, this.#versions.storage];
    const needsAllVersions = (): boolean => !this.#map.isComplete;
    this.storage = new MachineStorage({ cache, stores, needsAllVersions });
  }

  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  get revision(): number {
    return this.#versions.revision;
  }

  /** −1 before the first compaction. */
  get compactRevision(): number {
    return this.#versions.compactRevision;
  }

  /** Loads one table entry. Entries must come in key order, before any other call. */
  load([key, value]: readonly [Uint8Array, Uint8Array]): void {
    const kind = kindOfEntry(key);
    if (kind === "version") {
      this.#versions.load([key, value], (name, { lease }) => this.leases.loadVersion(name, lease));
    }
    if (kind === "note") this.#notes.load(noteFromKey(key), value);
    if (kind === "longNote") this.#notes.loadLong(value);
    if (kind === "replica") this.replicas.log.load(key, value);
    if (kind === "featureLevel") this.features.load(value);
    if (kind !== "state") return;
    const state = decodeState(value);
    this.#appliedIndex = state.appliedIndex;
    this.#versions.restore(state);
  }

  loaded(): void {
    this.leases.loaded();
    this.alarms.loaded();
    this.auth.loaded();
    this.tables.loaded();
    this.history.logs.loaded();
    this.across.loaded();
    this.replicas.loaded();
    this.shards.loaded();
    this.#map.complete();
  }

  /** Replaces a lagging machine after a snapshot is loaded, and takes over its watches. */
  succeed(before: KeyValueMachine): void {
    before.#successor = this;
    before.reads.close();
    this.#watches = before.#watches;
    this.#watches.follow(this.#versions);
    this.shards.holdWatches();
  }

  /** Applies a committed entry synchronously. Refusals are the same on every member. */
  apply(entry: Entry): Result<Outcome, ClusterError> {
    return finish(this.applyInSteps(entry));
  }

  /** Between steps, readers see the previous revision, and nothing else may be applied or saved. */
  applyInSteps(entry: Entry): Work<Result<Outcome, ClusterError>> {
    // A release that stopped at a level above its own may have saved that entry's index.
    const isAgain = entry.request.featureLevel > 0 && entry.index === this.#appliedIndex;
    assert(isAgain || entry.index > this.#appliedIndex, "entries come once and in order");
    this.#appliedIndex = entry.index;
    return this.applyBefore(entry.request);
  }

  /**
   * Applies a request from a partition's log, which the next entry orders.
   * @yields as `applyInSteps`
   */
  *applyBefore(request: etcd.InternalRaftRequest): Work<Result<Outcome, ClusterError>> {
    this.replicas.begin(request);
    this.history.begin(request);
    const answer = yield* this.#answer(request);
    if (this.#watches.isPreparationDue) yield* this.#watches.prepare();
    if (!this.replicas.isEmpty) yield* this.replicas.capture();
    this.#endRevision();
    if (answer.kind === "refused") return answer;
    return ok(Object.assign(answer.value, { revision: this.revision }));
  }

  /** Synchronous, for reads that are known to be small; others go through `reads`. */
  range(request: etcd.RangeRequest): Result<etcd.RangeResponse, ClusterError> {
    const versions = this.#versions;
    const error = checkRevision(versions, request.revision);
    if (error !== undefined) return refused(error);
    return ok(responseOf(versions, createRead(request, versions.committed)));
  }

  /** The first key that the request matches at the current revision, without counting the rest. */
  first(request: etcd.RangeRequest): etcd.KeyValue | undefined {
    const read = createRead({ ...request, revision: 0n, limit: 1n }, this.#versions.committed);
    return recordsOf(this.#versions, read).kvs[0];
  }

  /** Caches the key's index page. Returns whether that took a read from the engine. */
  readAhead(key: string): boolean {
    const { cache } = this.#versions;
    const { reads } = cache;
    this.#versions.history(key);
    return cache.reads > reads;
  }

  /** @yields while another thread reads the index pages that writes to the ranges begin with */
  *prefetch(ranges: readonly KeyRange[]): Work<void> {
    yield* this.#versions.storage.prefetch.pages(ranges);
  }

  /**
   * Watches are pulled: call `take` until it returns nothing, and again after each `wake`. The
   * request must already be validated.
   */
  watch(request: etcd.WatchCreateRequest, wake: () => void): Watcher {
    return this.#watches.watch(request, wake);
  }

  /** @yields between steps, so that the caller can release the event loop */
  *hashKv(revision: bigint): Work<Result<KvHash, ClusterError>> {
    const work = hashVersions(this.#versions, revision);
    // Stop if this machine was replaced: the engine drops its entries.
    while (this.#successor === undefined) {
      const step = work.next();
      if (step.done === true) return step.value;
      yield step.value;
    }
    return yield* this.#successor.hashKv(revision);
  }

  /** The size of all versions, including those that the next checkpoint removes. */
  get sizeBytes(): number {
    const { removedBytes } = this.replicas.log.store;
    return this.sizeInUseBytes + this.#versions.removedBytes + removedBytes;
  }

  /** The size that counts toward the quota. */
  get sizeInUseBytes(): number {
    const { replicas, tables, history } = this;
    return this.#versions.bytes + replicas.log.store.bytes + tables.indexes.bytes + history.bytes;
  }

  /** Bytes that the next checkpoint would write; used to decide when to make one. */
  get unsavedBytes(): number {
    const { replicas, tables, history } = this;
    const stores = this.#versions.unsavedBytes + replicas.log.store.unsavedBytes;
    const others = tables.indexes.unsavedBytes + history.unsavedBytes;
    return stores + others + (this.#savedMap?.unsavedBytes ?? 0);
  }

  /** A first-level release would let it go stale, and an external etcd has no room for it. */
  get #savedMap(): StoredMap | undefined {
    return this.features.level < featureLevel.recovery || this.#isExternal ? undefined : this.#map;
  }

  /** Returns the changes since the last call. `isWhole` includes an index that could wait. */
  takeChanges({ isWhole = false } = {}): Changes {
    assert(!this.#isSaving, "changes are taken once those before are saved");
    assert(!this.#versions.hasChanges, "changes are taken between entries");
    this.#isSaving = true;
    this.shards.save();
    const { revision, compactRevision, cleanedRevision, purgedRevision, gaps, storage } =
      this.#versions;
    const index = this.#appliedIndex;
    const state = { appliedIndex: index, revision, compactRevision, cleanedRevision, gaps };
    const parts = [
      storage.takeWrites(isWhole),
      this.outside.takeWrites(),
      this.replicas.takeWrites(isWhole),
      this.tables.indexes.takeWrites(),
      this.history.logs.takeWrites(),
      this.#savedMap?.takeWrites() ?? nothingUnsaved,
    ];
    const writes = [
      storage.stateWrite({ ...state, purgedRevision }),
      ...this.features.takeWrites(),
    ];
    const own = {
      writes: writes.concat(this.#notes.takeWrites()),
      saved: () => void (this.#isSaving = false),
    };
    return { index, ...joinUnsaved([own, ...parts]) };
  }

  /** Whether `clean` waits for a read that began before the compaction. */
  get isCleaningPinned(): boolean {
    return this.#versions.isCleaningPinned;
  }

  /** Also while a shard move holds compacted versions. */
  get isClean(): boolean {
    const isKept = this.#versions.isClean || this.#versions.holdsCleaning();
    return isKept && this.#cleaned.every(({ isClean }) => isClean);
  }

  /** Removes compacted data, visiting at most `max` keys and versions. Returns false when done. */
  clean(max: number): boolean {
    return this.#versions.clean(max) || this.#cleaned.some((part) => part.clean(max));
  }

  get #cleaned(): readonly Pick<Versions, "isClean" | "clean">[] {
    return [this.replicas.log.store, this.tables.indexes, this.history.logs];
  }

  #endRevision(): void {
    this.#watches.endRevision();
  }

  #refusalOf(request: Request): ClusterError | undefined {
    const error = this.alarms.refusalOf(request) ?? this.auth.check(request, this.leases);
    const { across, shards } = this;
    const invalid = error ?? this.#checkContents(request);
    return invalid ?? across.checkFree(request) ?? shards.commits.checkFree(request);
  }

  /** A resent batch writes nothing, so it gets its receipt even if it would not fit now. */
  #checkContents(request: Request): ClusterError | undefined {
    const error = this.tables.refusalOf(request) ?? this.history.refusalOf(request);
    if (error === undefined || request.bulkBatch === undefined) return error;
    const { client, sequence } = request.bulkBatch;
    const written = this.shards.bulkMarks.get(client)?.sequence ?? 0n;
    return written > 0n && sequence <= written ? undefined : error;
  }

  *#answer(request: etcd.InternalRaftRequest): Work<Result<Answer, ClusterError>> {
    if (!this.history.isEmpty) yield* this.history.prepare(request);
    const error = this.#refusalOf(request) ?? this.replicas.routes.checkLocal(request, "write");
    if (error !== undefined) return refused(error);
    const { replicaCommand } = request;
    if (request.featureLevel > 0) return this.features.raise(request.featureLevel);
    if (replicaCommand.length > 0) return yield* this.replicas.apply(replicaCommand);
    if (request.shardEntry !== undefined) return yield* this.shards.apply(request);
    if (request.tables !== undefined) return yield* this.tables.apply(request.tables);
    if (request.history !== undefined) return yield* this.history.apply(request.history);
    return yield* this.#clients.answer(request);
  }
}
