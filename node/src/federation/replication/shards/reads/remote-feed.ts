/** The events of a range on another shard. It polls again after any failure of link or member. */
import { etcd } from "@pyralog/chain/codec";
import { ClusterError, keysOfRange, type KeyRange } from "#cluster/mvcc";
import type { Lane } from "../../calls.ts";
import { linkLimits } from "../../limits.ts";
import { hasCode, isExpected } from "../../parts.ts";
import type { ShardLinks } from "../shard-links.ts";
import { ask } from "./ask.ts";
import { fedEvents, type FedEvent, type Feed, type FeedOptions } from "./feed.ts";

/** Refusals that would come again. */
const final = [
  "REPLICA_WATCH_MOVED",
  "REPLICA_NOT_HOME",
  "REPLICA_SPANS_HOMES",
  "SHARD_KEYS_MISSING",
  "SHARD_UNLISTED",
];

export class RemoteFeed implements Feed {
  readonly range: KeyRange;
  readonly events: FedEvent[] = [];
  passed: number;
  compactRevision = 0;
  reason = "";
  readonly #links: ShardLinks;
  readonly #options: FeedOptions & { readonly shard: etcd.Shard };
  readonly #id: number;
  readonly #lane: Lane;
  #error: ClusterError | undefined;
  #until = 0;
  #isPolling = false;
  #isCancelled = false;

  constructor(links: ShardLinks, options: FeedOptions & { readonly shard: etcd.Shard }) {
    this.#links = links;
    this.#options = options;
    this.#id = links.parts.random();
    this.#lane = links.takeLane(options.shard);
    this.range = options.range;
    this.passed = options.position - 1;
  }

  get error(): ClusterError | undefined {
    const pieces = this.#links.shards.piecesOf(this.range);
    const isThere = pieces.every(({ shard }) => shard.id === this.#options.shard.id);
    // A poll in flight ends with the handover, and tells how far the range had no events.
    return isThere || this.#isPolling ? this.#error : new ClusterError("REPLICA_MOVING");
  }

  progress(): number {
    return this.passed;
  }

  fill(until: number): void {
    const isHurried = until > Math.max(this.#until, this.passed);
    this.#until = Math.max(this.#until, until);
    const hasEvents = (this.events[0]?.revision ?? Infinity) <= this.passed;
    if (hasEvents || this.compactRevision > 0 || this.error !== undefined) return;
    if (!this.#isPolling) this.#links.parts.spawn(this.#poll());
    else if (isHurried) this.#hurry(until);
  }

  cancel(): void {
    this.#isCancelled = true;
    this.#lane.release();
    this.#hurry(0);
  }

  #hurry(until: number): void {
    const asked = { shard: this.#options.shard, hurry: { id: this.#id, until } };
    this.#links.parts.spawn(
      ask(this.#links, { ...asked, lane: this.#lane.number, isRepeatable: false }),
    );
  }

  async #poll(): Promise<void> {
    const { parts } = this.#links;
    const { shard, request, wake } = this.#options;
    const { filters, prevKv } = request;
    const startRevision = BigInt(this.passed + 1);
    const watched = { ...keysOfRange(this.range), filters, prevKv, startRevision };
    const watch = { ...etcd.watchCreateRequestWire.empty(), ...watched };
    const poll = { id: this.#id, watch, skip: this.events.length, until: this.#until };
    const endMs = parts.monotonicMs + linkLimits.watchPollMs + linkLimits.forwardMsMax;
    this.#isPolling = true;
    try {
      const reply = await ask(this.#links, {
        shard,
        poll,
        endMs,
        lane: this.#lane.number,
        isRepeatable: false,
      });
      for (const event of fedEvents(reply.events, reply.subs)) this.events.push(event);
      this.passed = Math.max(this.passed, reply.revision);
      [this.compactRevision, this.reason] = [reply.compactRevision, reply.reason];
    } catch (error) {
      if (!isExpected(error)) throw error;
      if (error instanceof ClusterError && hasCode(error, final)) this.#error = error;
      else
        await parts.sleep(
          hasCode(error, ["REPLICA_MOVING"]) ? linkLimits.retryMs : linkLimits.reconnectMs,
        );
    }
    this.#isPolling = false;
    if (!this.#isCancelled && !parts.isClosed) wake();
  }
}
