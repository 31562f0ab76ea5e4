/**
 * One stream of watches. A slow reader costs no memory: a watch is only a position in the history,
 * and its next events are read once the client has taken the last ones.
 */
import { once } from "node:events";
import { setImmediate as nextTurn } from "node:timers/promises";
import { defined } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { textWithStatus } from "@pyralog/grpc";
import { checkWatchRequest, ClusterError, type Watcher } from "#cluster/mvcc";
import type { MergedWatcher, RemoteWatcher } from "#federation/replication";
import type { ClusterHandler } from "./cluster-handler.ts";
import { fragmentsOf } from "./fragments.ts";
import { localWatcher } from "./local-watcher.ts";
import type { StreamCall } from "#api/grpc";
import { etcdLimits as limits } from "./limits.ts";

interface Watch {
  readonly id: bigint;
  readonly request: etcd.WatchCreateRequest;
  watcher: Watcher;
  /** Set if the keys belong to a remote prefix. */
  remote?: RemoteWatcher | undefined;
  /** Set in a unified cluster, for other keys. */
  merged?: MergedWatcher;
  /** The revision of the last event that was sent. */
  sent: number;
  /** Whether nothing was sent for this watch since the last progress check. */
  isQuiet: boolean;
}

/** Stands for no watch, or for all of them. */
const noWatchId = -1n;

export class WatchStream {
  readonly #handler: ClusterHandler;
  readonly #call: StreamCall<etcd.WatchRequest, etcd.WatchResponse>;
  readonly #watches = new Map<bigint, Watch>();
  /** Watches that may have events to send. */
  readonly #ready = new Set<Watch>();
  readonly #controls: etcd.WatchResponse[] = [];
  /** Goes first, so that one watch at a time holds part of a long revision. */
  #paused: Watch | undefined;
  #nextId = 0n;
  #isProgressAsked = false;
  /** In a unified cluster: the revision that answers a progress request once all have passed it. */
  #progressDue: number | undefined;
  #isOver = false;
  #wakeSender: (() => void) | undefined;
  #wakeReceiver: (() => void) | undefined;

  constructor(handler: ClusterHandler, call: StreamCall<etcd.WatchRequest, etcd.WatchResponse>) {
    this.#handler = handler;
    this.#call = call;
  }

  /** Runs until the call ends. As with etcd, a client that half-closes keeps its watches. */
  async run(): Promise<void> {
    const { signal } = this.#call;
    if (signal.aborted) return;
    const over = once(signal, "abort");
    const timer = setInterval(() => this.#tellProgress(), limits.watchProgressMs).unref();
    try {
      await Promise.race([this.#receive().then(() => over), this.#send(), over]);
    } finally {
      clearInterval(timer);
      this.#isOver = true;
      for (const id of this.#watches.keys()) this.#remove(id);
      this.#wakeSender?.();
      this.#wakeReceiver?.();
    }
  }

  async #receive(): Promise<void> {
    for (;;) {
      while (this.#controls.length >= limits.watchControlsMax && !this.#isOver) {
        await new Promise<void>((resolve) => {
          this.#wakeReceiver = resolve;
        });
      }
      const request = await this.#call.receive();
      // A watch created after the stream has ended would never be removed.
      if (request === undefined || this.#isOver) return;
      if (request.createRequest !== undefined) await this.#create(request.createRequest);
      if (request.cancelRequest !== undefined) this.#cancel(request.cancelRequest.watchId);
      if (request.progressRequest !== undefined) await this.#askProgress();
      this.#wakeSender?.();
    }
  }

  async #send(): Promise<void> {
    while (!this.#isOver) {
      const control = this.#controls.shift();
      if (control !== undefined) {
        this.#wakeReceiver?.();
        await this.#call.send(control);
        continue;
      }
      const [watch] = this.#paused === undefined ? this.#ready : [this.#paused];
      if (watch !== undefined) {
        await this.#sendNext(watch);
        continue;
      }
      if (this.#answerMergedProgress()) continue;
      if (this.#isProgressAsked && this.#progressDue === undefined) {
        await this.#answerProgress();
        continue;
      }
      await new Promise<void>((resolve) => {
        this.#wakeSender = resolve;
      });
    }
  }

  async #create(request: etcd.WatchCreateRequest): Promise<void> {
    const asked = keptOf(request);
    const refuse = (cancelReason: string): void =>
      this.#control({ watchId: noWatchId, created: true, canceled: true, cancelReason });
    const refusal = this.#refusalOf(asked);
    if (refusal !== undefined) return refuse(refusal);
    let watch: Watch | undefined;
    const wake = (): void => watch && this.#wake(watch);
    try {
      const isHere = !this.#isUnified(asked) && !this.#isRemote(asked);
      const source = isHere
        ? { watcher: localWatcher(this.#handler.backend.machine, { request: asked, wake }) }
        : await this.#open(asked, wake);
      if (this.#isOver) return source.watcher.cancel();
      const id = asked.watchId === 0n ? this.#freeId() : asked.watchId;
      watch = { ...source, id, request: asked, sent: 0, isQuiet: false };
    } catch (error) {
      if (error instanceof ClusterError) return refuse(error.message);
      throw error;
    }
    this.#watches.set(watch.id, watch);
    this.#handler.watchQuota.take(asked);
    this.#reachDue(watch);
    this.#control({ watchId: watch.id, created: true }, (watch.merged ?? watch.remote)?.createdAt);
  }

  async #open(
    request: etcd.WatchCreateRequest,
    wake: () => void,
  ): Promise<Pick<Watch, "watcher" | "merged" | "remote">> {
    const replicator = defined(this.#handler.replicator, "keys elsewhere need a replicator");
    if (this.#isUnified(request)) {
      const merged = await replicator.sharding.reads.watch(request, wake);
      return { watcher: merged, merged };
    }
    const remote = await replicator.watch(request, wake);
    return { watcher: remote, remote };
  }

  #wake(watch: Watch): void {
    this.#merge(watch);
    this.#ready.add(watch);
    this.#wakeSender?.();
  }

  /** A watch from before the shards were unified goes on as one that can follow its keys. */
  #merge(watch: Watch): void {
    const { request, watcher } = watch;
    const reads = this.#handler.replicator?.sharding.reads;
    if (watch.merged !== undefined || reads === undefined || !this.#isUnified(request)) return;
    // Another cluster's revisions do not continue here.
    if (watch.remote?.isOfShard === false) return;
    const merged = reads.resume(request, {
      revision: watcher.progress(),
      wake: () => this.#wake(watch),
    });
    watcher.cancel();
    Object.assign(watch, { watcher: merged, merged, remote: undefined });
  }

  #isUnified({ key, rangeEnd }: etcd.WatchCreateRequest): boolean {
    const { replicator, backend } = this.#handler;
    if (replicator === undefined || !backend.machine.replicas.routes.shards.isUnified) return false;
    return replicator.isUnified({ range: { ...etcd.rangeRequestWire.empty(), key, rangeEnd } });
  }

  #isRemote({ key, rangeEnd }: etcd.WatchCreateRequest): boolean {
    const { replicator, backend } = this.#handler;
    if (replicator === undefined || backend.machine.replicas.isAlone) return false;
    return replicator.isRemote({ range: { ...etcd.rangeRequestWire.empty(), key, rangeEnd } });
  }

  /** A watch ends when its keys move to another home, which has different revisions. */
  #endOf({ remote, merged, request }: Watch): ClusterError | undefined {
    const elsewhere = merged ?? remote;
    if (elsewhere !== undefined) return elsewhere.error;
    return this.#isRemote(request) ? new ClusterError("REPLICA_WATCH_MOVED") : undefined;
  }

  /** The error text for a watch that cannot be created; otherwise undefined. */
  #refusalOf(request: etcd.WatchCreateRequest): string | undefined {
    if (request.startRevision < 0n) return new ClusterError("REVISION_COMPACTED").message;
    const denied = this.#accessRefusalOf(request);
    // Only here does etcd include the gRPC status in the text.
    if (denied !== undefined) return textWithStatus(denied);
    return (checkWatchRequest(request) ?? this.#placeRefusalOf(request))?.message;
  }

  #placeRefusalOf(request: etcd.WatchCreateRequest): ClusterError | undefined {
    const { watchId } = request;
    if (watchId !== 0n && this.#watches.has(watchId)) return new ClusterError("WATCH_ID_DUPLICATE");
    const isFull =
      this.#watches.size >= limits.watchesPerStreamMax ||
      !this.#handler.watchQuota.hasRoomFor(request);
    return isFull ? new ClusterError("REQUESTS_TOO_MANY") : undefined;
  }

  #accessRefusalOf({ key, rangeEnd }: etcd.WatchCreateRequest): ClusterError | undefined {
    try {
      const range = { ...etcd.rangeRequestWire.empty(), key, rangeEnd };
      this.#handler.assertPermitted({ range }, this.#call);
      return undefined;
    } catch (error) {
      if (error instanceof ClusterError) return error;
      throw error;
    }
  }

  #freeId(): bigint {
    while (this.#watches.has(this.#nextId)) this.#nextId++;
    return this.#nextId++;
  }

  #cancel(id: bigint): void {
    if (this.#remove(id)) this.#control({ watchId: id, canceled: true });
  }

  #remove(id: bigint): boolean {
    const watch = this.#watches.get(id);
    if (watch === undefined) return false;
    watch.watcher.cancel();
    this.#handler.watchQuota.give(watch.request);
    this.#ready.delete(watch);
    if (this.#paused === watch) this.#paused = undefined;
    return this.#watches.delete(id);
  }

  /** Sends one batch for one watch, which then goes to the back of the queue. */
  async #sendNext(watch: Watch): Promise<void> {
    this.#ready.delete(watch);
    this.#paused = undefined;
    this.#merge(watch);
    const cancelReason = this.#endOf(watch)?.message;
    if (cancelReason !== undefined) {
      this.#remove(watch.id);
      this.#control({ watchId: watch.id, canceled: true, cancelReason });
      return;
    }
    const batch = watch.watcher.take(limits.watchBatchBytes);
    if (batch === undefined) return;
    if (batch.kind === "compacted") return await this.#sendCompacted(watch, batch);
    this.#ready.add(watch);
    watch.isQuiet = false;
    const { events, revision } = batch;
    if (batch.isPaused === true) this.#paused = watch;
    // Clients would treat a response without events as a progress notification.
    if (events.length === 0) return await nextTurn();
    watch.sent = Number(events.at(-1)?.kv?.modRevision ?? 0n);
    const response = this.#response({ watchId: watch.id, events }, revision);
    const isWhole = !watch.request.fragment;
    for (const part of isWhole ? [response] : fragmentsOf(response, limits.messageBytesMax)) {
      await this.#call.send(part);
    }
  }

  async #sendCompacted(
    { id: watchId }: Watch,
    batch: { readonly compactRevision: number; readonly reason?: string },
  ): Promise<void> {
    this.#remove(watchId);
    const [compactRevision, cancelReason] = [BigInt(batch.compactRevision), batch.reason ?? ""];
    const ended = { watchId, canceled: true, compactRevision, cancelReason };
    // The header has no revision: the client resumes from the compact revision.
    await this.#call.send(this.#response(ended, 0));
  }

  /** The client may have read its revision on any shard, through any node. */
  async #askProgress(): Promise<void> {
    const { replicator } = this.#handler;
    if (replicator !== undefined && replicator.revisionFloor > 0)
      await replicator.sharding.reads.latest();
    this.#isProgressAsked = true;
  }

  /** Returns whether the watches have passed the revision that is due, and the answer is queued. */
  #answerMergedProgress(): boolean {
    const due = this.#progressDue;
    if (due === undefined) return false;
    const watches = [...this.#watches.values()];
    let [common, sent] = [Number.POSITIVE_INFINITY, 0];
    for (const watch of watches) {
      common = Math.min(common, watch.merged?.progress() ?? common);
      sent = Math.max(sent, watch.sent);
    }
    if (common < due) return false;
    this.#progressDue = undefined;
    if (watches.some(({ request }) => request.startRevision > common)) return true;
    // A client resumes every watch after a common revision, so none may be ahead of it.
    if (watches.length > 0 && common >= sent && watches.every(({ merged }) => merged)) {
      this.#control({ watchId: noWatchId }, common);
    } else
      for (const { id, watcher } of watches) this.#control({ watchId: id }, watcher.progress());
    return true;
  }

  /** Answers a progress request, once all watches of the stream are up to date. */
  async #answerProgress(): Promise<void> {
    this.#isProgressAsked = false;
    const { revision } = this.#handler.backend.machine;
    const watches = [...this.#watches.values()];
    if (watches.some(({ merged }) => merged !== undefined)) {
      this.#progressDue = this.#handler.replicator?.revisionFloor ?? 0;
      for (const watch of watches) this.#reachDue(watch);
      return;
    }
    if (watches.some(({ remote }) => remote !== undefined)) {
      // Remote watches have different revisions, so report each watch separately.
      for (const { id, watcher } of watches) this.#control({ watchId: id }, watcher.progress());
      return;
    }
    const isAhead = watches.some(({ request }) => request.startRevision > BigInt(revision));
    if (watches.length === 0 || isAhead) return;
    await this.#call.send(this.#response({ watchId: noWatchId }, revision));
  }

  #reachDue(watch: Watch): void {
    watch.merged?.reach(this.#progressDue ?? 0);
    this.#ready.add(watch);
  }

  #tellProgress(): void {
    for (const watch of this.#watches.values()) {
      const { id, request, watcher, isQuiet } = watch;
      if (request.progressNotify && isQuiet && !this.#ready.has(watch)) {
        this.#control({ watchId: id }, watcher.progress());
      }
      watch.isQuiet = true;
    }
    this.#wakeSender?.();
  }

  #control(response: Partial<etcd.WatchResponse>, revision?: number): void {
    this.#controls.push(this.#response(response, revision));
  }

  #response(response: Partial<etcd.WatchResponse>, revision?: number): etcd.WatchResponse {
    const header = this.#handler.header(revision);
    return { ...etcd.watchResponseWire.empty(), ...response, header };
  }
}

/** Copies only what the quota counts: a view would keep the whole message alive. */
function keptOf(request: etcd.WatchCreateRequest): etcd.WatchCreateRequest {
  const { key, rangeEnd, filters } = request;
  return {
    ...request,
    // The empty key means the first one.
    key: key.length === 0 ? new Uint8Array(1) : new Uint8Array(key),
    rangeEnd: new Uint8Array(rangeEnd),
    filters: Object.values(etcd.watchFilter).filter((filter) => filters.includes(filter)),
  };
}
