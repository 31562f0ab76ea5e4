import type { etcd } from "@pyralog/chain/codec";
import type { ClusterError, KeyRange } from "#cluster/mvcc";

export interface FedEvent {
  readonly event: etcd.Event;
  readonly revision: number;
  /** Its place within the revision, over all shards. */
  readonly sub: number;
}

export interface FeedOptions {
  readonly range: KeyRange;
  /** The first revision whose events are wanted. */
  readonly position: number;
  readonly request: Pick<etcd.WatchCreateRequest, "filters" | "prevKv">;
  readonly wake: () => void;
}

/** The events of one range on one shard. It reads ahead by one batch. */
export interface Feed {
  readonly range: KeyRange;
  /** In order. The consumer removes them from the front. */
  readonly events: FedEvent[];
  /** Every event up to this revision is, or has been, in `events`. */
  readonly passed: number;
  /** Positive if the events after `passed` are compacted. */
  readonly compactRevision: number;
  /** With `compactRevision`, if the events are too many instead. */
  readonly reason: string;
  /** Why no more events come. After `REPLICA_MOVING` another shard has them. */
  readonly error: ClusterError | undefined;
  /**
   * Reads on if `events` has no complete revision, and has the shard pass `until`. Wakes the
   * consumer when it should call again.
   */
  fill(until: number): void;
  /** As `passed`, with the revisions since the last `fill` that had no event. */
  progress(): number;
  cancel(): void;
}

export function fedEvents(events: readonly etcd.Event[], subs: readonly number[]): FedEvent[] {
  return events.map((event, at) => ({
    event,
    revision: Number(event.kv?.modRevision ?? 0n),
    sub: subs[at] ?? 0,
  }));
}
