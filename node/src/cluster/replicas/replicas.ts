/** All replicated prefixes of a cluster: applies their commands, and saves and loads them. */
import {
  emptyBytes,
  hexFromBytes,
  latin1FromBytes,
  ok,
  refused,
  type Result,
  type Work,
} from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { absent, winnerOf } from "#cluster/crdt";
import {
  authorOf,
  ClusterError,
  noteKey,
  storedRules,
  type Answer,
  type StorageOptions,
} from "#cluster/mvcc";
import type { TableWrite } from "#ports";
import { ChangeLog } from "./change-log.ts";
import { commandWire, type Command, type KeyView } from "./commands.ts";
import { configure, measureMore, remove } from "./configure.ts";
import { ConflictLog } from "./conflict-log.ts";
import { renewActor, type Context } from "./context.ts";
import { applyForwarded } from "./forwarded-writes.ts";
import type { Host } from "./host.ts";
import { capture, changeSet, increment, track, trackMore } from "./local-writes.ts";
import { mergeBatch } from "./merge-batch.ts";
import { adopt, dropCopy, force, hasSpareCopy, release, settle } from "./promotion.ts";
import { forget } from "./rejoin.ts";
import { createReplica, linkOf, rangeOfPrefix, replicaWire, type Replica } from "./replica.ts";
import { recordMore } from "./revisions.ts";
import { Routes } from "./routes.ts";
import {
  applyShardCommand,
  awaitShardsAfterRestore,
  loadShardState,
  saveShardState,
} from "./shard-commands.ts";
import { measureShard, type Measuring } from "./shard-load.ts";
import type { ShardState } from "./shards.ts";
import { Sweeps } from "./sweeps.ts";
import { tidy } from "./tidy.ts";

const folder = "replicas/prefix/";
const restoredName = "replicas/restored";

/** Written by a restore: the backup's actor ids have been used since it was made. */
export const replicasRestoredNote: TableWrite = {
  key: noteKey(restoredName),
  value: Uint8Array.of(1),
};

type Refusal = ClusterError | undefined;

interface Addressed {
  readonly replica: Replica;
  readonly command: Command;
}

export class Replicas {
  readonly log: ChangeLog;
  readonly routes: Routes = new Routes();
  /** Called while an entry is applied, with the prefix that it changed. */
  onChange: (prefix: string) => void = () => undefined;
  /** Called in the entry that has changed the shard map. */
  followMap: Context["followMap"] = () => [];
  readonly #context: Context;
  #isRestored = false;
  #storedPrefixes: readonly string[] | undefined;

  constructor(host: Host, storage: Omit<StorageOptions, "keys">) {
    this.log = new ChangeLog({
      storage,
      map: host.map,
      prefixOf: (key) => this.#storedPrefixOf(key),
    });
    this.#context = {
      ...host,
      log: this.log,
      routes: this.routes,
      conflicts: new ConflictLog(host.store),
      sweeps: new Sweeps(host, this.log),
      entry: etcd.internalRaftRequestWire.empty(),
      followMap: () => this.followMap(),
      changed: ({ key }) => this.onChange(key),
    };
  }

  get isEmpty(): boolean {
    return this.routes.all.length === 0 && this.routes.departed.length === 0;
  }

  /** Whether the cluster has neither replicated prefixes nor shards, so all requests are local. */
  get isAlone(): boolean {
    return this.isEmpty && !this.routes.shards.isSharded && !this.isSweeping;
  }

  /** Whether the leader must propose `sweepMore`. */
  get isSweeping(): boolean {
    return !this.#context.sweeps.isEmpty;
  }

  /** After a restore, until an entry has given every prefix a new actor id. */
  get isRestored(): boolean {
    return this.#isRestored;
  }

  get #kept(): readonly Replica[] {
    return [...this.routes.all, ...this.routes.departed];
  }

  loaded(): void {
    const { store } = this.#context;
    for (const [, encoded] of store.scan(folder)) {
      this.routes.add(createReplica(replicaWire.decode(encoded)));
    }
    loadShardState(this.#context);
    this.#isRestored = store.get(restoredName) !== undefined;
    this.#context.sweeps.loaded();
    this.log.loaded();
  }

  /** For the load, which has read the notes by then. */
  #storedPrefixOf(key: string): string | undefined {
    this.#storedPrefixes ??= this.#context.store
      .scan(folder)
      .map(([, encoded]) => latin1FromBytes(replicaWire.decode(encoded).prefix));
    return this.#storedPrefixes.find((prefix) => key.startsWith(prefix));
  }

  /** Call before the notes are taken. Prefix records change often, so they are encoded late. */
  takeWrites(isWhole: boolean): ReturnType<ChangeLog["takeWrites"]> {
    const { store } = this.#context;
    for (const [name] of store.scan(folder)) store.delete(name);
    for (const replica of this.#kept) {
      store.set(folder + hexFromBytes(replica.prefix), replicaWire.encode(replica).slice());
    }
    return this.log.takeWrites(isWhole);
  }

  /** Call before each entry. Only an entry with an id can write keys or seed an actor id. */
  begin(entry: etcd.InternalRaftRequest): void {
    this.#context.entry = entry;
    const { versions } = this.#context.keyspace;
    if (entry.revisionFloor > versions.revision) versions.skipTo(entry.revisionFloor);
    if (!this.#isRestored || entry.id === 0n) return;
    for (const replica of this.#kept) renewActor(this.#context, replica);
    awaitShardsAfterRestore(this.#context);
    this.#context.store.delete(restoredName);
    this.#isRestored = false;
  }

  /** Only while an entry is applied. */
  changeShard(change: Partial<ShardState>): void {
    saveShardState(this.#context, change);
  }

  capture(): Work<void> {
    return capture(this.#context);
  }

  /** @yields between batches of keys */
  *apply(encoded: Uint8Array): Work<Result<Answer, ClusterError>> {
    const result = yield* this.#apply(commandWire.decode(encoded, storedRules));
    return result.kind === "ok" ? ok({ kind: "replica", value: result.value }) : result;
  }

  *#apply(command: Command): Work<Result<Uint8Array, ClusterError>> {
    const context = this.#context;
    const { peer, write } = command;
    if (write !== undefined) return ok(yield* applyForwarded(context, { peer, write }));
    if (command.increment !== undefined) return yield* increment(context, command.increment);
    if (command.changeSet !== undefined) return changeSet(context, command.changeSet);
    const { versions } = context.keyspace;
    versions.author = authorOf(peer === "" ? "cluster" : "peer", { source: peer });
    const wasFenced = this.routes.get(command.prefix)?.isFenced === true;
    const error = yield* this.#administer(command);
    const replica = this.routes.get(command.prefix);
    if (replica !== undefined) yield* settle(context, { replica, wasFenced });
    this.onChange(latin1FromBytes(command.prefix));
    return error === undefined ? ok(emptyBytes) : refused(error);
  }

  measure(measuring: Measuring): Work<readonly etcd.PrefixLoad[]> {
    return measureShard(this.#context, measuring);
  }

  keysOf({ range }: Replica): number {
    return this.#context.keyspace.versions.count(range);
  }

  /** Describes a passive copy's key, so that its home can evaluate compares of local revisions. */
  viewOf(key: Uint8Array): KeyView {
    const name = latin1FromBytes(key);
    const [newest] = this.recentOf(name, 1);
    const winner = winnerOf(this.log.committedStateOf(name) ?? absent);
    return {
      key,
      actor: winner?.actor ?? 0,
      counter: winner?.counter ?? 0,
      modRevision: Number(newest?.modRevision ?? 0n),
      version: Number(newest?.version ?? 0n),
    };
  }

  /** The last versions of a key that clients could read, newest first, deletions included. */
  recentOf(key: string, count: number): readonly (etcd.KeyValue | undefined)[] {
    const { versions } = this.#context.keyspace;
    const recent = versions.history(key)?.recent({ revision: versions.revision, count }) ?? [];
    return recent.map((version) => (version.isDeletion ? undefined : versions.read(version)));
  }

  /** A prefix's conflicts, newest first. A sibling is listed until a write replaces it. */
  conflictsOf(prefix: Uint8Array): readonly etcd.Conflict[] {
    const start = latin1FromBytes(prefix);
    return this.routes
      .overlapping(rangeOfPrefix(start))
      .flatMap((replica) => this.#context.conflicts.list(replica))
      .filter(({ conflict, actor, counter }) => {
        const key = latin1FromBytes(conflict.key);
        if (!key.startsWith(start)) return false;
        if (conflict.kind !== "sibling") return true;
        const { entries } = this.log.committedStateOf(key) ?? absent;
        return entries.some((entry) => entry.actor === actor && entry.counter === counter);
      })
      .map(({ conflict }) => conflict);
  }

  *#administer(command: Command): Work<Refusal> {
    const context = this.#context;
    if (command.shard !== undefined) return yield* applyShardCommand(context, command.shard);
    const isOperator = (command.configure ?? command.remove ?? command.force) !== undefined;
    const error = isOperator ? this.routes.checkReplicable(command.prefix) : undefined;
    if (error !== undefined) return error;
    if (command.configure !== undefined) return yield* configure(context, command.configure);
    if (command.tidy !== undefined || command.sweepMore) {
      yield* command.tidy === undefined ? context.sweeps.more() : tidy(context, command.tidy);
      return undefined;
    }
    const replica = this.routes.get(command.prefix);
    if (replica === undefined) return yield* this.#forget(command);
    if (command.peer !== "") return yield* this.#fromPeer({ replica, command });
    return yield* this.#fromOperator({ replica, command });
  }

  *#forget({ prefix, remove: removal }: Command): Work<Refusal> {
    const departed = this.routes.departed.find(({ key }) => key === latin1FromBytes(prefix));
    if (departed === undefined || removal?.forgets !== true)
      return new ClusterError("REPLICA_NOT_FOUND");
    yield* forget(this.#context, departed);
    return undefined;
  }

  *#fromOperator({ replica, command }: Addressed): Work<Refusal> {
    const context = this.#context;
    if (command.remove !== undefined) {
      // What is left of a dropped copy must not become ordinary keys.
      yield* context.sweeps.finish(({ from }, isKeys) => isKeys && from === replica.key);
      return yield* remove(context, { replica, ...command.remove });
    }
    if (command.force !== undefined) return force(context, { replica, ...command.force });
    if (command.measureMore) yield* measureMore(context, replica);
    if (command.trackMore) yield* trackMore(context, replica);
    if (command.recordMore) yield* recordMore(context, replica);
    if (command.prepare !== undefined) {
      replica.isPreparing = command.prepare.isPreparing && !replica.isServing;
      replica.preparations++;
      if (replica.isPreparing) yield* track(context, replica);
    }
    return undefined;
  }

  *#fromPeer({ replica, command }: Addressed): Work<Refusal> {
    const context = this.#context;
    const link = linkOf(replica, command.peer);
    if (link === undefined) return new ClusterError("REPLICA_NOT_SHARED");
    const { merge, acknowledge, linkState, adopt: placement } = command;
    if (merge !== undefined) return yield* mergeBatch(context, { replica, link, command: merge });
    if (command.release !== undefined) {
      return release(context, { replica, link, ...command.release });
    }
    if (placement !== undefined) yield* adopt(context, { replica, placement });
    if (linkState !== undefined) Object.assign(link, linkState);
    if (acknowledge !== undefined) {
      // An evicted peer counts again once it has a new actor id.
      link.isEvicted &&= acknowledge.actor === link.actor;
      Object.assign(link, acknowledge, { heardAtMs: context.entry.proposedAtMs });
    }
    if (command.renew === replica.actor) renewActor(context, replica);
    const isDropped = command.dropCopy > 0 && command.dropCopy === replica.placement.epoch;
    if (isDropped && hasSpareCopy(replica)) yield* dropCopy(context, replica);
    return undefined;
  }
}
