/** The events that a watch has gathered for its next response, which splits no revision. */
import type { etcd } from "@pyralog/chain/codec";
import type { Version } from "../key-history.ts";

export type WatchBatch =
  | {
      readonly kind: "events";
      /** Empty if a long stretch of history had no match; the caller should take again. */
      readonly events: readonly etcd.Event[];
      /** All events up to this revision are delivered. */
      readonly revision: number;
      /** The watch holds part of a long revision in memory until it is taken again. */
      readonly isPaused?: boolean;
    }
  /** Undelivered history before this revision was compacted, or is too large for the `reason`. */
  | { readonly kind: "compacted"; readonly compactRevision: number; readonly reason?: string };

/** The events of one revision for one watch, which go into one response. */
export const revisionLimits = {
  revisionEventsMax: 10_000_000,
  revisionEventBytesMax: 1_073_741_824,
} as const;

/** Versions of any key that one `take` examines: a few milliseconds of work. */
export const versionsPerTakeMax = 20_000;

export class WatchReading {
  readonly changes: Iterator<Version>;
  seen = 0;
  /** After a pause the iterator is stale beyond its revision, so the batch ends with that. */
  wasPaused = false;
  readonly #events: etcd.Event[] = [];
  readonly #subs: number[] = [];
  #bytes = 0;
  #revision = 0;
  /** What the earlier revisions have of the events and their bytes. */
  #eventsBefore = 0;
  #bytesBefore = 0;

  constructor(changes: Iterator<Version>) {
    this.changes = changes;
  }

  get isTooLarge(): boolean {
    const { revisionEventsMax, revisionEventBytesMax } = revisionLimits;
    if (this.#events.length - this.#eventsBefore > revisionEventsMax) return true;
    return this.#bytes - this.#bytesBefore > revisionEventBytesMax;
  }

  isFull(bytesMax: number): boolean {
    return this.wasPaused || this.#bytes >= bytesMax || this.seen >= versionsPerTakeMax;
  }

  endsBefore({ main }: Version): boolean {
    return this.seen > 0 && main > this.#revision;
  }

  /** `event` is undefined if the watch does not match the version. */
  pass(version: Version, event: etcd.Event | undefined): void {
    if (version.main > this.#revision) {
      this.#revision = version.main;
      this.#eventsBefore = this.#events.length;
      this.#bytesBefore = this.#bytes;
    }
    this.seen++;
    if (event === undefined) return;
    this.#events.push(event);
    this.#subs.push(version.sub);
    this.#bytes += version.bytes + (event.prevKv?.value.length ?? 0);
  }

  /** `subs` gets each event's place in its revision. */
  batchUntil(revision: number, subs: number[] | undefined): WatchBatch {
    if (subs !== undefined) for (const sub of this.#subs) subs.push(sub);
    const until = this.wasPaused ? Math.min(revision, this.#revision) : revision;
    return { kind: "events", events: this.#events, revision: until };
  }

  /** The earlier revisions go first. Clients answer a compaction by reading the keys again. */
  refusal(subs: number[] | undefined): WatchBatch {
    this.#events.length = this.#eventsBefore;
    this.#subs.length = this.#eventsBefore;
    if (this.#eventsBefore > 0) return this.batchUntil(this.#revision - 1, subs);
    const reason =
      `revision ${this.#revision} has over 250000 events or 128 MiB for this watch: ` +
      "read the keys, and watch from the next revision";
    return { kind: "compacted", compactRevision: this.#revision + 1, reason };
  }
}
