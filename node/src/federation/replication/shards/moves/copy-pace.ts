/** Decides when a move pauses the range's writers, so that they cannot hold it off for ever. */
import { moveLimits, type VersionBatch } from "#cluster/shards";

/** A round of catching up should copy at most this fraction of the one before. */
const shrinkMin = 0.75;

export class CopyPace {
  readonly #nowMs: () => number;
  /** A round copies up to the revision that the source had at its beginning. */
  #round = { revision: 0, batches: 0 };
  #batchesBefore = Number.POSITIVE_INFINITY;
  #isBehind = false;
  #pausedAtMs = Number.NEGATIVE_INFINITY;
  #failingSinceMs: number | undefined;
  #hasMetLocks = false;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  copied({
    next,
    history,
    isCaughtUp,
  }: Pick<VersionBatch, "next" | "history" | "isCaughtUp">): void {
    // Waiting for locks is a failure, although the writes meanwhile are copied.
    if (!next.isCatchingUp || !this.#hasMetLocks) this.#failingSinceMs = undefined;
    const batches = ++this.#round.batches;
    if (!next.isCatchingUp || (!isCaughtUp && next.main <= this.#round.revision)) return;
    this.#isBehind ||= batches > 1 && batches > shrinkMin * this.#batchesBefore;
    this.#batchesBefore = this.#round.revision === 0 ? this.#batchesBefore : batches;
    this.#round = { revision: history.revision, batches: 0 };
  }

  /** Returns for how long the move has been failing. */
  failed(): number {
    const nowMs = this.#nowMs();
    return nowMs - (this.#failingSinceMs ??= nowMs);
  }

  /** The range has locks. Returns how long to leave it alone, once a pause has not ended them. */
  locked(): number | undefined {
    const nowMs = this.#nowMs();
    this.#hasMetLocks = true;
    return nowMs - this.#pausedAtMs < moveLimits.pauseMs ? undefined : moveLimits.locksRetryMs;
  }

  pausesForCopy(): boolean {
    return this.#isBehind && this.#pause();
  }

  /** Asked with every attempt to release; the source pauses only if it does not release. */
  pausesForRelease(): boolean {
    return this.#pause();
  }

  #pause(): boolean {
    const nowMs = this.#nowMs();
    if (nowMs - this.#pausedAtMs < moveLimits.pauseEveryMs) return false;
    this.#pausedAtMs = nowMs;
    return true;
  }
}
