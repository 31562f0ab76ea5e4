/** One member's replication: routes its clients' requests, and runs the links to other clusters. */
import { ok, refused, type Result } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { alarmType, ClusterError, type Outcome } from "#cluster/mvcc";
import {
  isUserChange,
  lacksRevisions,
  planTidy,
  replicaLimits,
  type Command,
  type Link,
  type Replica,
} from "#cluster/replicas";
import { LinkError } from "#ports";
import { Administration } from "./administration.ts";
import { Calls } from "./calls.ts";
import { Forwarder, withHeader, type Forwarding } from "./forwarder.ts";
import { Binding } from "./handshake.ts";
import { linkLimits } from "./limits.ts";
import { hasCode, isExpected, Parts, type ReplicatorParts } from "./parts.ts";
import { RemoteWatcher } from "./remote-watcher.ts";
import { servePeer } from "./serve-peer.ts";
import { SnapshotStreams } from "./shards/backup/snapshot-streams.ts";
import { wholeSnapshot } from "./shards/backup/whole-snapshot.ts";
import { CrdtUpdates } from "./shards/crdt-updates.ts";
import { Sharding } from "./shards/sharding.ts";
import { SharedTables } from "./shared-tables.ts";
import { subscribe } from "./subscriber.ts";

type Request = Partial<etcd.InternalRaftRequest>;

/** Refusals after which the request has had no effect, and may succeed a moment later. */
const rerouted = [
  "REPLICA_MOVING",
  "REPLICA_UNREACHABLE",
  "KEY_HELD",
  "KEY_LOCKED",
  "CHAIN_BEHIND",
  "SHARD_UNHEARD",
];

export class Replicator {
  readonly admin: Administration;
  readonly sharding: Sharding;
  readonly tables: SharedTables;
  readonly #parts: Parts;
  readonly #calls: Calls;
  readonly #updates: CrdtUpdates;
  readonly #forwarder: Forwarder;
  readonly #snapshotStreams: SnapshotStreams;
  readonly #subscribed = new Set<Link>();
  /** When this member first saw each count of `preparations`. */
  readonly #prepared = new WeakMap<Replica, { readonly count: number; readonly atMs: number }>();
  #isWorking = false;
  #leadingSinceMs: number | undefined;
  #tidiedAtMs = 0;
  #cancelTick: () => void = () => undefined;

  constructor(given: ReplicatorParts) {
    const parts = new Parts(given);
    this.#parts = parts;
    this.#calls = new Calls(parts);
    this.#forwarder = new Forwarder(parts, this.#calls);
    this.admin = new Administration(parts, this.#calls);
    const sharding = new Sharding({ parts, calls: this.#calls, admin: this.admin });
    this.sharding = sharding;
    this.#updates = new CrdtUpdates(sharding.links);
    const tables = new SharedTables({ parts, calls: this.#calls, sharding });
    this.tables = tables;
    this.#snapshotStreams = new SnapshotStreams(sharding.links);
    parts.spawn(
      given.network.then((network) =>
        network.accept((stream) => parts.spawn(servePeer(parts, { stream, sharding, tables }))),
      ),
    );
    this.#tick();
  }

  /** The highest revision that this node knows of; zero unless its shards are unified. */
  get revisionFloor(): number {
    return this.#parts.clock.floor;
  }

  close(): void {
    this.#parts.isClosed = true;
    this.#cancelTick();
    this.#calls.close();
    this.#snapshotStreams.close();
    this.#parts.wakeAll();
  }

  /** Takes a client's request to this cluster's log, or to the home of its keys. */
  propose(request: Request): Promise<Result<Outcome, ClusterError>> {
    const { member, replicas } = this.#parts;
    if (replicas.isAlone) return member.propose(request);
    const { isUnified } = replicas.routes.shards;
    const work = isUnified ? this.#writeToShards(request) : this.#write(request);
    return work.then(ok, (error: unknown) => refused(asClusterError(error)));
  }

  /**
   * After a compaction that covers all shards, waits for one member of each to remove its versions.
   * That can take far longer than a proposal may. @throws ClusterError
   */
  async cleaned(revision: bigint): Promise<void> {
    if (!this.sharding.reads.isCommon(revision)) return;
    await this.sharding.reads.cleaned().catch((error: unknown) => {
      throw asClusterError(error);
    });
  }

  /** Whether the keys are read through `sharding.reads`: no other cluster is their home. */
  isUnified(request: Request): boolean {
    const { routes } = this.#parts.replicas;
    if (!routes.shards.isUnified) return false;
    if (routes.all.length === 0) return true;
    const route = routes.routeOf(request, "read");
    if (route.kind === "refused") return route.error.code === "SHARDS_SPANNED";
    return route.value.kind === "local" || routes.shards.get(route.value.home.id) !== undefined;
  }

  /** Whether `read` is to be used. If not, the machine can answer, but only in this same turn. */
  isRemote(request: Request): boolean {
    if (this.isUnified(request)) return !this.sharding.reads.isAtHand(request);
    const route = this.#parts.replicas.routes.routeOf(request, "read");
    return route.kind === "refused" || route.value.kind === "forward";
  }

  /**
   * The encoded response of the home; undefined if the keys are served here after all. The caller
   * has checked the user's permissions. @throws ClusterError
   */
  async read(
    request: Pick<Request, "range" | "txn">,
    headerAt: (revision: number) => etcd.ResponseHeader,
  ): Promise<Uint8Array | undefined> {
    if (this.isUnified(request)) {
      const { response, revision } = await this.sharding.reads.read(request);
      return withHeader(response, headerAt(revision));
    }
    return this.#routed({ request, access: "read" }, async (forwarding) => {
      if (forwarding === undefined) return undefined;
      const { response, revision } = await this.#forwarder.read(forwarding);
      return withHeader(response, headerAt(revision));
    });
  }

  /** The caller has checked the user's permissions. @throws ClusterError */
  async watch(request: etcd.WatchCreateRequest, wake: () => void): Promise<RemoteWatcher> {
    const { key, rangeEnd } = request;
    const range = { ...etcd.rangeRequestWire.empty(), key, rangeEnd };
    const watcher = new RemoteWatcher({ parts: this.#parts, calls: this.#calls, request, wake });
    await this.#routed({ request: { range }, access: "read" }, () => watcher.open());
    return watcher;
  }

  /** The shards must be unified. */
  snapshotOfAllShards(): AsyncIterable<Uint8Array> {
    return wholeSnapshot(this.sharding.links);
  }

  /** Changes a counter or a set, as the user that the header names. @throws ClusterError */
  update(
    change: Partial<Pick<Command, "increment" | "changeSet">>,
    header?: etcd.RequestHeader,
  ): Promise<{ readonly value: Uint8Array; readonly revision: number }> {
    return this.#updates.apply(change, header);
  }

  #writeToShards(request: Request): Promise<Outcome> {
    const { leases, users, bulk } = this.sharding;
    if (isUserChange(request)) return users.change(request);
    const { bulkBatch, header } = request;
    if (bulkBatch === undefined)
      return leases.propose(request, () => this.#writeAtKnownRevision(request));
    const authorize = (): Promise<void> => this.#authorize(request);
    return leases.propose(request, () => bulk.write({ bulkBatch, header, authorize }));
  }

  /** A transaction may read at a revision that its client has from another node. */
  async #writeAtKnownRevision(request: Request): Promise<Outcome> {
    try {
      return await this.#write(request);
    } catch (error) {
      if (request.txn === undefined || !hasCode(error, ["REVISION_FUTURE"])) throw error;
    }
    await this.sharding.reads.latest();
    return this.#write(request);
  }

  async #write(request: Request): Promise<Outcome> {
    const { compaction } = request;
    if (compaction !== undefined && this.sharding.reads.isCommon(compaction.revision)) {
      await this.#authorize(request);
      await this.sharding.reads.compact(Number(compaction.revision));
      return { kind: "compaction", response: { header: undefined }, revision: this.revisionFloor };
    }
    try {
      if (!this.#isSpanning(request)) return await this.#writeToOne(request);
    } catch (error) {
      // A move has just separated its keys.
      const isSplit = hasCode(error, ["SHARDS_SPANNED"]) && this.#isSpanning(request);
      if (!isSplit) throw error;
    }
    await this.#authorize(request);
    return this.sharding.transactions.write(request);
  }

  #isSpanning({ txn, deleteRange }: Request): boolean {
    const { shards } = this.#parts.replicas.routes;
    if (!shards.isUnified || (txn ?? deleteRange) === undefined) return false;
    return shards.ownersOf({ txn, deleteRange }).size > 1;
  }

  /** For a write that does not go through this shard's log. @throws ClusterError */
  async #authorize(request: Request): Promise<void> {
    const { member } = this.#parts;
    // Catch up first, as the log would, in case another member has just revoked a permission.
    if (member.machine.auth.isEnabled) await member.readBarrier();
    const { auth, leases, tables } = member.machine;
    const denial = auth.isEnabled
      ? auth.check({ ...etcd.internalRaftRequestWire.empty(), ...request }, leases)
      : undefined;
    const error = denial ?? tables.refusalOf(request);
    if (error !== undefined) throw error;
  }

  #writeToOne(request: Request): Promise<Outcome> {
    const { member } = this.#parts;
    return this.#routed({ request, access: "write" }, async (forwarding) => {
      if (forwarding !== undefined) {
        await this.#authorize(request);
        return this.#forwarder.write(forwarding);
      }
      await this.sharding.transactions.unlocked(request);
      const { wallMs: proposedAtMs, clock } = this.#parts;
      const answer = await member.propose({
        ...request,
        proposedAtMs,
        revisionFloor: clock.entryFloor,
      });
      if (answer.kind === "ok") return answer.value;
      throw answer.error.code === "REPLICA_NOT_HOME"
        ? new ClusterError("REPLICA_MOVING")
        : answer.error;
    });
  }

  /** Tries again, by the newest route, while the home moves, is away or holds a lock. */
  async #routed<Value>(
    { request, access }: { readonly request: Request; readonly access: "read" | "write" },
    attempt: (forwarding: Forwarding | undefined) => Promise<Value>,
  ): Promise<Value> {
    const endMs = this.#parts.monotonicMs + linkLimits.forwardMsMax;
    // The last attempt needs time to get an answer.
    const lastMs = endMs - linkLimits.forwardMsMax / 2;
    for (;;) {
      try {
        const route = this.#parts.replicas.routes.routeOf(request, access);
        if (route.kind === "refused") throw route.error;
        const { value } = route;
        return await attempt(value.kind === "local" ? undefined : { request, route: value, endMs });
      } catch (error) {
        const refusal = asClusterError(error);
        if (!hasCode(refusal, rerouted) || this.#parts.monotonicMs >= lastMs) throw refusal;
        // The next attempt waits at the shard until the lock is released.
        if (refusal.code === "KEY_LOCKED" && !this.#parts.isClosed) continue;
      }
      await this.#parts.sleep(linkLimits.retryMs);
    }
  }

  #tick(): void {
    const parts = this.#parts;
    // Register on every tick, since a snapshot from the leader replaces the machine.
    parts.replicas.onChange = (prefix) => parts.wake(prefix);
    parts.wakeAll();
    if (parts.replicas.isAlone || !parts.isLeader) this.#leadingSinceMs = undefined;
    else this.#lead();
    this.#calls.tick();
    this.sharding.tick();
    this.#snapshotStreams.tick();
    this.#cancelTick = parts.given.timers.after(linkLimits.tickMs, () => this.#tick());
  }

  /** Does long work one log entry at a time, so that clients' writes can interleave. */
  async #workOff(): Promise<void> {
    const parts = this.#parts;
    this.#isWorking = true;
    try {
      for (let next = this.#nextWork(); next && parts.isLeader; next = this.#nextWork()) {
        await parts.command(next);
      }
    } finally {
      this.#isWorking = false;
    }
  }

  #nextWork(): Partial<Command> | undefined {
    const { replicas, level } = this.#parts;
    // Any command for the prefix continues its takeover, during which it accepts no write.
    const taking = replicas.routes.all.find(({ takeover }) => takeover !== undefined);
    if (taking !== undefined) return { prefix: taking.prefix };
    for (const replica of replicas.routes.all) {
      const { prefix, trackingFrom, measuringFrom } = replica;
      if (measuringFrom.length > 0) return { prefix, measureMore: true };
      if (trackingFrom.length > 0) return { prefix, trackMore: true };
      if (lacksRevisions(level, replica)) return { prefix, recordMore: true };
    }
    return replicas.isSweeping ? { sweepMore: true } : undefined;
  }

  /** The member that began a promotion may have died, or failed to record that it gave up. */
  #endAbandonedPreparations(leadingMs: number): void {
    const parts = this.#parts;
    const { replicas, monotonicMs: atMs } = parts;
    for (const replica of replicas.routes.all.filter(({ isPreparing }) => isPreparing)) {
      // A shard move is ended only by the shard map; the next leader continues its copy.
      if (replica === replicas.routes.shards.moving) continue;
      const { prefix, preparations: count } = replica;
      const last = this.#prepared.get(replica);
      if (last?.count !== count) this.#prepared.set(replica, { count, atMs });
      else if (Math.min(leadingMs, atMs - last.atMs) > linkLimits.prepareSilentMsMax) {
        parts.spawn(parts.command({ prefix, prepare: { isPreparing: false } }));
      }
    }
  }

  #lead(): void {
    const parts = this.#parts;
    const { replicas, monotonicMs } = parts;
    this.#leadingSinceMs ??= monotonicMs;
    for (const { prefix, links } of replicas.isRestored ? [] : replicas.routes.all) {
      for (const link of links.filter((one) => !this.#subscribed.has(one))) {
        this.#subscribed.add(link);
        const binding = new Binding(parts, { prefix, peer: link.id });
        parts.spawn(subscribe(parts, binding).finally(() => this.#subscribed.delete(link)));
      }
    }
    if (!this.#isWorking) parts.spawn(this.#workOff());
    const isBehind = replicas.routes.all.some((one) => one.tombstones > replicaLimits.sweptKeysMax);
    if (!isBehind && monotonicMs - this.#tidiedAtMs < linkLimits.tidyMs) return;
    this.#tidiedAtMs = monotonicMs;
    const { logRevisionsMax } = parts.given;
    const leadingMs = monotonicMs - this.#leadingSinceMs;
    this.#endAbandonedPreparations(leadingMs);
    const isOutOfSpace = parts.member.machine.alarms.raised(alarmType.noSpace).length > 0;
    const tidy = planTidy(replicas, {
      nowMs: parts.wallMs,
      leadingMs,
      isOutOfSpace,
      logRevisionsMax,
    });
    // After a restore any entry gives the prefixes their new actor ids.
    if (tidy === undefined && !replicas.isRestored) return;
    parts.spawn(parts.command({ tidy: tidy ?? { trim: 0, evictions: [] } }));
  }
}

/** @throws any error that is neither a refusal nor a link or peer failure */
function asClusterError(error: unknown): ClusterError {
  if (error instanceof ClusterError) return error;
  if (!isExpected(error)) throw error;
  return new ClusterError(
    error instanceof LinkError ? "REPLICA_UNREACHABLE" : "REPLICA_PEER_INVALID",
  );
}
