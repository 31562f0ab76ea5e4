/**
 * Tracks lease expiry, on the leader only. A new leader gives each lease its full TTL, or the time
 * left at its last checkpoint. This state is neither replicated nor persisted.
 */
import { ok, refused, type Result } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { ClusterError } from "./errors.ts";
import type { Lease, Lessor } from "./lessor.ts";
import { SortedEntries } from "./sorted-entries.ts";
import { sortable } from "./stored-map/stored-map.ts";

/** A leader change can extend a long lease by up to this much. */
const checkpointEveryMs = 300_000;
/** Per call: the most expiries or checkpoints returned, and the most leases visited. */
const duePerCall = 2_000;
const visitedPerCall = 10_000;

interface Term {
  readonly id: bigint;
  /** On the caller's clock. */
  readonly endMs: number;
  checkpointMs: number;
  /** Whether a checkpoint was proposed; it may not be applied yet. */
  isCheckpointed: boolean;
}

interface Leading {
  readonly terms: Map<bigint, Term>;
  readonly ends: Schedule;
  readonly checkpoints: Schedule;
  /** The leases from before the promotion that have no term yet, and when their time began. */
  readonly inherited: Iterator<Lease>;
  readonly inheritedMs: number;
  /** Later grants that have no term yet. */
  readonly granted: Set<bigint>;
  readonly stop: () => void;
}

export interface Renewal {
  /** Seconds. */
  readonly ttl: number;
  /** Commit this before answering the renewal, or the next leader would use the shorter time. */
  readonly checkpoint: etcd.LeaseCheckpoint | undefined;
}

export class LeaseClock {
  readonly #lessor: Lessor;
  #leading: Leading | undefined;

  constructor(lessor: Lessor) {
    this.#lessor = lessor;
  }

  /** Called when this member becomes leader. `extraMs` gives lease holders time to find it. */
  promote(nowMs: number, extraMs = 0): void {
    this.demote();
    const leading: Leading = {
      terms: new Map(),
      ends: new Schedule(),
      checkpoints: new Schedule(),
      inherited: this.#lessor.leases(),
      inheritedMs: nowMs + extraMs,
      granted: new Set(),
      stop: this.#lessor.observe((id) => this.#changed(leading, id)),
    };
    this.#leading = leading;
    this.#meet(leading, nowMs);
  }

  demote(): void {
    this.#leading?.stop();
    this.#leading = undefined;
  }

  /** Resets the lease to its full TTL. */
  renew(id: bigint, nowMs: number): Result<Renewal, ClusterError> {
    const leading = this.#leading;
    if (leading === undefined) return refused(new ClusterError("NOT_LEADER"));
    const lease = this.#lessor.timed(id);
    const term = lease && termOf(leading, { lease, nowMs });
    if (lease === undefined || term === undefined || term.endMs <= nowMs) {
      return refused(new ClusterError("LEASE_NOT_FOUND"));
    }
    const isCheckpointed = lease.remainingTtl > 0 || term.isCheckpointed;
    begin(leading, { lease: { ...lease, remainingTtl: 0 }, nowMs });
    const checkpoint = isCheckpointed ? { id, remainingTtl: 0n } : undefined;
    return ok({ ttl: lease.ttl, checkpoint });
  }

  /** Whole seconds left; −1 if the lease is expired or unknown, or this member does not lead. */
  remaining(id: bigint, nowMs: number): number {
    const lease = this.#lessor.timed(id);
    if (lease === undefined || this.#leading === undefined) return -1;
    const leftMs = termOf(this.#leading, { lease, nowMs }).endMs - nowMs;
    return leftMs <= 0 ? -1 : Math.floor(leftMs / 1000);
  }

  /**
   * Returns the leases to revoke, earliest first, until they are revoked. Call at least twice a
   * second: a lease's time starts when this clock first sees it.
   */
  expired(nowMs: number): readonly bigint[] {
    const leading = this.#leading;
    if (leading === undefined) return [];
    this.#meet(leading, nowMs);
    const ended = leading.ends.due(nowMs, (term) => term.endMs <= nowMs);
    return ended.toSorted((one, other) => one.endMs - other.endMs).map(({ id }) => id);
  }

  /** Returns periodic checkpoints of long leases' remaining time, for the next leader. */
  checkpoints(nowMs: number): readonly etcd.LeaseCheckpoint[] {
    if (this.#leading === undefined) return [];
    const { checkpoints } = this.#leading;
    const due: etcd.LeaseCheckpoint[] = [];
    for (const term of checkpoints.due(nowMs, (one) => one.checkpointMs <= nowMs)) {
      checkpoints.remove(term, term.checkpointMs);
      term.checkpointMs = nextCheckpointMs(term.endMs, nowMs);
      checkpoints.add(term, term.checkpointMs);
      const leftMs = term.endMs - nowMs;
      if (leftMs <= 0) continue;
      term.isCheckpointed = true;
      due.push({ id: term.id, remainingTtl: BigInt(Math.ceil(leftMs / 1000)) });
    }
    return due;
  }

  /** Starts the time of new leases, and of the next ones from before the promotion. */
  #meet(leading: Leading, nowMs: number): void {
    for (const id of leading.granted) {
      const lease = this.#lessor.timed(id);
      if (lease !== undefined) termOf(leading, { lease, nowMs });
    }
    for (let left = visitedPerCall; left > 0; left--) {
      const next = leading.inherited.next();
      if (next.done === true) return;
      const lease = this.#lessor.timed(next.value.id);
      if (lease !== undefined) termOf(leading, { lease, nowMs });
    }
  }

  #changed(leading: Leading, id: bigint): void {
    end(leading, id);
    if (this.#lessor.timed(id) !== undefined) leading.granted.add(id);
  }
}

interface Timed {
  readonly lease: Lease;
  readonly nowMs: number;
}

function termOf(leading: Leading, { lease, nowMs }: Timed): Term {
  const term = leading.terms.get(lease.id);
  if (term !== undefined) return term;
  return begin(leading, {
    lease,
    nowMs: leading.granted.has(lease.id) ? nowMs : leading.inheritedMs,
  });
}

function begin(leading: Leading, { lease: { id, ttl, remainingTtl }, nowMs }: Timed): Term {
  end(leading, id);
  const endMs = nowMs + (remainingTtl > 0 ? remainingTtl : ttl) * 1000;
  const term = { id, endMs, checkpointMs: nextCheckpointMs(endMs, nowMs), isCheckpointed: false };
  leading.terms.set(id, term);
  leading.ends.add(term, endMs);
  leading.checkpoints.add(term, term.checkpointMs);
  return term;
}

function end({ terms, ends, checkpoints, granted }: Leading, id: bigint): void {
  granted.delete(id);
  const term = terms.get(id);
  if (term === undefined) return;
  terms.delete(id);
  ends.remove(term, term.endMs);
  checkpoints.remove(term, term.checkpointMs);
}

function nextCheckpointMs(endMs: number, nowMs: number): number {
  return endMs - nowMs > checkpointEveryMs ? nowMs + checkpointEveryMs : Number.POSITIVE_INFINITY;
}

/** Terms by the second in which they are due, so that a tick visits no others. */
class Schedule {
  readonly #seconds = new SortedEntries<{ readonly key: string; readonly terms: Set<Term> }>();

  add(term: Term, atMs: number): void {
    if (atMs === Number.POSITIVE_INFINITY) return;
    const key = secondOf(atMs);
    const second = this.#seconds.find(key);
    if (second === undefined) this.#seconds.insert({ key, terms: new Set([term]) });
    else second.terms.add(term);
  }

  remove(term: Term, atMs: number): void {
    if (atMs === Number.POSITIVE_INFINITY) return;
    const second = this.#seconds.find(secondOf(atMs));
    second?.terms.delete(term);
    if (second?.terms.size === 0) this.#seconds.remove(second.key);
  }

  /** At most `duePerCall` terms, from the earliest seconds. */
  due(nowMs: number, isDue: (term: Term) => boolean): readonly Term[] {
    const due: Term[] = [];
    let left = visitedPerCall;
    for (const { terms } of this.#seconds.within({ from: "", to: secondOf(nowMs + 1000) })) {
      for (const term of terms) {
        if (isDue(term)) due.push(term);
        if (due.length === duePerCall || --left === 0) return due;
      }
    }
    return due;
  }
}

function secondOf(atMs: number): string {
  return sortable(Math.max(0, Math.floor(atMs / 1000)));
}
