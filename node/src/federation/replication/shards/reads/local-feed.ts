/** The events of a range that this shard serves, until it hands the range over. */
import { etcd } from "@pyralog/chain/codec";
import { ClusterError, gapEnd, keysOfRange, type KeyRange, type Watcher } from "#cluster/mvcc";
import { linkLimits } from "../../limits.ts";
import { isExpected } from "../../parts.ts";
import { fedEvents, type FedEvent, type Feed, type FeedOptions } from "./feed.ts";
import type { OwnRanges } from "./own-ranges.ts";

const batchBytes = 1024 * 1024;

export class LocalFeed implements Feed {
  readonly range: KeyRange;
  events: FedEvent[] = [];
  passed: number;
  compactRevision = 0;
  reason = "";
  error: ClusterError | undefined;
  readonly #own: OwnRanges;
  readonly #wake: () => void;
  #watcher: Watcher | undefined;
  #isWaiting = false;

  constructor(own: OwnRanges, { range, position, request, wake }: FeedOptions) {
    this.#own = own;
    this.#wake = wake;
    this.range = range;
    this.passed = position - 1;
    this.error = own.refusalOf(range);
    // A promotion of a replicated prefix is under way, so the map may not change.
    if (this.error?.code === "REPLICA_MOVING")
      own.parts.given.timers.after(linkLimits.retryMs, wake);
    const { shards } = own.parts.replicas.routes;
    const resumed = gapEnd(shards.gapsIn(range), position) ?? 0;
    const floor = Math.max(shards.floorOf(range), shards.commonFrom(range), resumed - 1);
    if (this.error === undefined && position <= floor) this.compactRevision = floor + 1;
    if (this.error !== undefined || this.compactRevision > 0) return;
    const { filters, prevKv } = request;
    const watched = { ...keysOfRange(range), filters, prevKv, startRevision: BigInt(position) };
    const whole = { ...etcd.watchCreateRequestWire.empty(), ...watched };
    this.#watcher = own.parts.member.machine.watch(whole, () => {
      this.#checkServed();
      wake();
    });
  }

  progress(): number {
    this.#checkServed();
    return Math.max(this.passed, this.#watcher?.progress() ?? 0);
  }

  fill(until: number): void {
    this.#checkServed();
    const watcher = this.#watcher;
    if (watcher === undefined || this.events.length > 0) return;
    const subs: number[] = [];
    const batch = watcher.take(batchBytes, subs);
    if (batch?.kind === "compacted") {
      [this.compactRevision, this.reason] = [batch.compactRevision, batch.reason ?? ""];
      return;
    }
    this.passed = Math.max(this.passed, watcher.progress());
    if (batch !== undefined) this.events = fedEvents(batch.events, subs);
    if (this.events.length > 0) return;
    const { parts } = this.#own;
    // A long stretch of history had no match.
    if (batch !== undefined) this.#wakeAfter(() => parts.given.timers.pause());
    else if (this.passed < until) this.#wakeAfter(() => this.#own.settle([this.range], until));
  }

  cancel(): void {
    this.#watcher?.cancel();
    this.#watcher = undefined;
  }

  /** The entry of a handover wakes the watch, whose progress means nothing after that entry. */
  #checkServed(): void {
    if (this.#watcher === undefined) return;
    const error = this.#own.refusalOf(this.range);
    if (error === undefined) return;
    const isHome = error.code !== "REPLICA_NOT_HOME";
    this.error = isHome ? error : new ClusterError("REPLICA_WATCH_MOVED");
    this.passed = Math.max(this.passed, this.#watcher.progress());
    this.cancel();
  }

  #wakeAfter(work: () => Promise<void>): void {
    if (this.#isWaiting) return;
    this.#isWaiting = true;
    const { parts } = this.#own;
    const done = work().catch((error: unknown) => {
      if (!isExpected(error)) throw error;
      return parts.sleep(linkLimits.retryMs);
    });
    parts.spawn(
      done.finally(() => {
        this.#isWaiting = false;
        if (this.#watcher !== undefined && !parts.isClosed) this.#wake();
      }),
    );
  }
}
