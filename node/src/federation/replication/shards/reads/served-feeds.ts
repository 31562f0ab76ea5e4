/**
 * Answers the polls of other shards' feeds. A poll says all that is needed, so any member can
 * answer it. The feed is kept between polls only so that a compaction does not overtake it.
 */
import { linkLimits } from "../../limits.ts";
import { shardReadLimits as limits } from "./limits.ts";
import { LocalFeed } from "./local-feed.ts";
import type { Poll, ReadCall, ReadReply } from "./messages.ts";
import { rangeOf, type OwnRanges } from "./own-ranges.ts";

interface Served {
  readonly feed: LocalFeed;
  /** The position of the last poll, and when it came. */
  position: number;
  polledAtMs: number;
  until: number;
  isOver: boolean;
  wake?: (() => void) | undefined;
}

export class ServedFeeds {
  readonly #own: OwnRanges;
  readonly #served = new Map<string, Served>();
  #sweptAtMs = 0;

  constructor(own: OwnRanges) {
    this.#own = own;
  }

  /** Waits for events, or for the revision that the caller needs. @throws ClusterError */
  async poll(from: string, poll: Poll): Promise<Partial<ReadReply>> {
    const { parts } = this.#own;
    const served = this.#servedFor(`${from}/${poll.id}`, poll);
    const { feed, position } = served;
    const endMs = parts.monotonicMs + linkLimits.watchPollMs;
    for (;;) {
      feed.fill(served.until);
      const { events, passed, compactRevision, error } = feed;
      if (events.length > 0) return pageOf(feed, poll.skip);
      if (compactRevision > 0) return { compactRevision, reason: feed.reason };
      if (error !== undefined && passed < position) throw error;
      const isReached = served.until >= position && passed >= served.until;
      const isLate = parts.monotonicMs >= endMs || served.isOver || parts.isClosed;
      if (error !== undefined || isReached || isLate) return { revision: passed };
      const woken = new Promise<void>((resolve) => {
        served.wake = resolve;
      });
      await parts.within(endMs - parts.monotonicMs, woken);
    }
  }

  hurry(from: string, { id, until }: NonNullable<ReadCall["hurry"]>): void {
    const served = this.#served.get(`${from}/${id}`);
    if (until === 0) return this.#drop(`${from}/${id}`);
    if (served === undefined) return;
    served.until = Math.max(served.until, until);
    served.wake?.();
  }

  tick(): void {
    const { monotonicMs } = this.#own.parts;
    if (monotonicMs - this.#sweptAtMs < linkLimits.tidyMs) return;
    this.#sweptAtMs = monotonicMs;
    for (const [name, { polledAtMs }] of this.#served) {
      if (monotonicMs - polledAtMs > limits.feedIdleMsMax) this.#drop(name);
    }
  }

  #servedFor(name: string, { watch, until }: Poll): Served {
    const position = Number(watch.startRevision);
    const polled = { position, until, polledAtMs: this.#own.parts.monotonicMs };
    const known = this.#served.get(name);
    if (known !== undefined && known.position <= position && position <= known.feed.passed + 1) {
      known.feed.events = known.feed.events.filter(({ revision }) => revision >= position);
      // A member that has yet to learn of a move may have refused the last poll.
      if (known.feed.error === undefined) return Object.assign(known, polled);
    }
    this.#drop(name);
    const wake = (): void => served.wake?.();
    const feed = new LocalFeed(this.#own, {
      range: rangeOf(watch),
      position,
      request: watch,
      wake,
    });
    const served: Served = { feed, isOver: false, ...polled };
    this.#served.set(name, served);
    return served;
  }

  #drop(name: string): void {
    const served = this.#served.get(name);
    if (served === undefined) return;
    this.#served.delete(name);
    served.feed.cancel();
    served.isOver = true;
    served.wake?.();
  }
}

/** A revision that is larger than a page is sent in parts. */
function pageOf({ events, passed }: LocalFeed, skip: number): Partial<ReadReply> {
  let end = skip;
  for (let bytes = 0; end < events.length && bytes < limits.pageBytes; end++) {
    const { kv, prevKv } = events[end]?.event ?? {};
    for (const record of [kv, prevKv])
      bytes += record ? record.key.length + record.value.length : 0;
    bytes += eventBytes;
  }
  const page = events.slice(skip, end);
  const next = events[end];
  return {
    events: page.map(({ event }) => event),
    subs: page.map(({ sub }) => sub),
    revision: next === undefined ? passed : next.revision - 1,
  };
}

/** More than the other fields of an event take, so that a page is also short to decode. */
const eventBytes = 256;
