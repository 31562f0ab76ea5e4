/** A watch in a unified cluster: merges one feed for each piece of its range, in revision order. */
import type { etcd } from "@pyralog/chain/codec";
import type { ClusterError, KeyRange, WatchBatch, Watcher } from "#cluster/mvcc";
import type { ShardLinks } from "../shard-links.ts";
import type { Feed, FeedOptions } from "./feed.ts";
import { LocalFeed } from "./local-feed.ts";
import { rangeOf, type OwnRanges } from "./own-ranges.ts";
import { RemoteFeed } from "./remote-feed.ts";

interface Watching {
  readonly links: ShardLinks;
  readonly own: OwnRanges;
  readonly request: etcd.WatchCreateRequest;
  readonly wake: () => void;
  /** The revision when the watch began, and the first to deliver. */
  readonly createdAt: number;
  readonly position: number;
  /** Positive if `position` is from before the range's shards had common revisions. */
  readonly compactRevision?: number;
}

export class MergedWatcher implements Watcher {
  readonly createdAt: number;
  /** Why the watch has ended, if it has. */
  error: ClusterError | undefined;
  readonly #watching: Watching;
  /** In key order. */
  #feeds: readonly Feed[];
  #delivered: number;
  #wanted = 0;
  #isCancelled = false;

  constructor(watching: Watching) {
    this.#watching = watching;
    this.createdAt = watching.createdAt;
    this.#delivered = watching.position - 1;
    this.#feeds = this.#feedsOf(rangeOf(watching.request), watching.position);
  }

  take(): WatchBatch | undefined {
    this.#fill();
    const feeds = this.#feeds;
    const drained = feeds.filter((feed) => !hasEventsUpTo(feed, feed.passed));
    const compacted = [this.#watching, ...drained].map((one) => one.compactRevision ?? 0);
    const compactRevision = Math.max(...compacted);
    if (compactRevision > 0) {
      const reason = drained.find((feed) => feed.compactRevision === compactRevision)?.reason ?? "";
      return { kind: "compacted", compactRevision, reason };
    }
    const revision = Math.min(...feeds.map(({ passed }) => passed));
    this.#delivered = Math.max(this.#delivered, revision);
    const taken = feeds.flatMap(({ events }) => {
      const end = events.findIndex((event) => event.revision > revision);
      return events.splice(0, end < 0 ? events.length : end);
    });
    if (taken.length === 0) {
      this.error ??= drained.find(
        ({ error }) => error !== undefined && error.code !== "REPLICA_MOVING",
      )?.error;
      return this.error && { kind: "events", events: [], revision };
    }
    if (feeds.length > 1) {
      taken.sort((one, other) =>
        one.revision === other.revision ? one.sub - other.sub : one.revision - other.revision,
      );
    }
    this.#watching.links.parts.clock.observe(revision);
    return { kind: "events", events: taken.map(({ event }) => event), revision };
  }

  progress(): number {
    const { clock } = this.#watching.links.parts;
    const idle = this.#feeds.map((feed) => (feed.events.length > 0 ? 0 : feed.progress()));
    this.#delivered = Math.max(this.#delivered, Math.min(...idle));
    return Math.min(this.#delivered, clock.floor);
  }

  /** Has all shards of the range pass a revision that one has reached. Call `take` afterwards. */
  reach(revision: number): void {
    this.#wanted = Math.max(this.#wanted, revision);
  }

  cancel(): void {
    this.#isCancelled = true;
    for (const feed of this.#feeds) feed.cancel();
  }

  /** The shards that hold back another's events are asked to pass them. */
  #fill(): void {
    for (const feed of this.#feeds) feed.fill(0);
    if (this.#feeds.some(hasMoved)) {
      this.#feeds = this.#feeds.flatMap((feed) => (hasMoved(feed) ? this.#followed(feed) : [feed]));
    }
    const lasts = this.#feeds.map(({ events }) => events.at(-1)?.revision ?? 0);
    const until = Math.max(this.#wanted, ...lasts);
    for (const feed of this.#feeds) if (feed.passed < until) feed.fill(until);
  }

  #followed(feed: Feed): readonly Feed[] {
    feed.cancel();
    const position = Math.min(feed.passed + 1, feed.events[0]?.revision ?? Infinity);
    const feeds = this.#feedsOf(feed.range, position);
    for (const one of feeds) one.fill(0);
    return feeds;
  }

  #feedsOf(keys: KeyRange, position: number): readonly Feed[] {
    const { links, own, request } = this.#watching;
    const wake = (): void => {
      if (!this.#isCancelled) this.#watching.wake();
    };
    return links.shards.piecesOf(keys).map(({ shard, range }) => {
      const options: FeedOptions = { range, position, request, wake };
      const isLocal = shard.id === links.shards.state.self;
      return isLocal ? new LocalFeed(own, options) : new RemoteFeed(links, { ...options, shard });
    });
  }
}

/** Complete revisions are delivered first. */
function hasMoved(feed: Feed): boolean {
  return feed.error?.code === "REPLICA_MOVING" && !hasEventsUpTo(feed, feed.passed);
}

function hasEventsUpTo({ events }: Feed, revision: number): boolean {
  return (events[0]?.revision ?? Infinity) <= revision;
}
