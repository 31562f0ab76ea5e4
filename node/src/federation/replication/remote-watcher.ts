/** A watch on keys of another cluster. It asks for the next events when the last ones are taken. */
import { etcd } from "@pyralog/chain/codec";
import { ClusterError, type Watcher } from "#cluster/mvcc";
import type { Calls } from "./calls.ts";
import { linkLimits } from "./limits.ts";
import { hasCode, isExpected, type Parts } from "./parts.ts";

type WatchBatch = NonNullable<ReturnType<Watcher["take"]>>;

interface Watching {
  readonly parts: Parts;
  readonly calls: Calls;
  readonly request: etcd.WatchCreateRequest;
  readonly wake: () => void;
}

export class RemoteWatcher implements Watcher {
  /** The home's revision when the watch began. */
  createdAt = 0;
  error: ClusterError | undefined;
  /** Whether the home is a shard of this cluster. */
  isOfShard = false;
  readonly #watching: Watching;
  /** The next revision to deliver. */
  #position = 0;
  #batch: WatchBatch | undefined;
  #isPolling = false;
  #isCancelled = false;

  constructor(watching: Watching) {
    this.#watching = watching;
  }

  /** @throws ClusterError, LinkError */
  async open(): Promise<void> {
    const { startRevision } = this.#watching.request;
    this.createdAt = Number((await this.#ask(0)).header?.revision ?? 0n);
    this.#position = startRevision > 0n ? Number(startRevision) : this.createdAt + 1;
  }

  take(): WatchBatch | undefined {
    const batch = this.#batch;
    this.#batch = undefined;
    if (batch?.kind === "events") this.#position = Math.max(this.#position, batch.revision + 1);
    if (batch === undefined && !this.#isPolling) this.#watching.parts.spawn(this.#poll());
    return batch;
  }

  progress(): number {
    return this.#position - 1;
  }

  cancel(): void {
    this.#isCancelled = true;
  }

  /** Goes on from the same revision after any failure of the link or of the home's member. */
  async #poll(): Promise<void> {
    const { parts, wake } = this.#watching;
    this.#isPolling = true;
    while (this.#batch === undefined && this.error === undefined) {
      if (this.#isCancelled || parts.isClosed) return;
      try {
        this.#batch = batchFrom(await this.#ask(this.#position));
      } catch (error) {
        if (!isExpected(error)) throw error;
        const isFinal = hasCode(error, ["REPLICA_NOT_SHARED", "REPLICA_WATCH_MOVED"]);
        if (isFinal && error instanceof ClusterError) this.error = error;
        else await parts.sleep(linkLimits.reconnectMs);
      }
    }
    this.#isPolling = false;
    if (!this.#isCancelled) wake();
  }

  async #ask(startRevision: number): Promise<etcd.WatchResponse> {
    const { parts, calls, request } = this.#watching;
    const range = {
      ...etcd.rangeRequestWire.empty(),
      key: request.key,
      rangeEnd: request.rangeEnd,
    };
    const route = parts.replicas.routes.routeOf({ range }, "read");
    if (route.kind === "refused") throw route.error;
    if (route.value.kind === "local") throw new ClusterError("REPLICA_WATCH_MOVED");
    this.isOfShard = parts.replicas.routes.shards.get(route.value.home.id) !== undefined;
    const lane = calls.takeLane(route.value.home.id);
    const answer = calls.call({
      cluster: route.value.home.id,
      lane: lane.number,
      call: { watch: { ...request, startRevision: BigInt(startRevision) } },
      timeoutMs: linkLimits.forwardMsMax + (startRevision > 0 ? linkLimits.watchPollMs : 0),
    });
    return etcd.watchResponseWire.decode(await answer.finally(lane.release));
  }
}

function batchFrom({ header, events, compactRevision }: etcd.WatchResponse): WatchBatch {
  if (compactRevision > 0n) return { kind: "compacted", compactRevision: Number(compactRevision) };
  return { kind: "events", events, revision: Number(header?.revision ?? 0n) };
}
