/** Decides when a move pauses the range's writers, so that they cannot hold it off for ever. */
import { moveLimits, type VersionBatch } from "#cluster/shards";

/** A round of catching up should copy at most this fraction of the one before. */
const shrinkMin = 0.75;

export class CopyPace {
  readonly #nowMs: () => number;
  /** A round copies up to the revision that the source had at its beginning. */
  #round = { revision: 0, batches: 0 };
  #batchesBefore = Number.POSITIVE_INFINITY;
  /** Zero while the copy gains on the writers. */
  #pauseMs = 0;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;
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
    const reached = Math.min(
      next.main,
      ...next.logs.map(({ behindAt }) => (behindAt > 0 ? behindAt : Infinity)),
    );
    if (!next.isCatchingUp || (!isCaughtUp && reached <= this.#round.revision)) return;
    if (batches > 1 && batches > shrinkMin * this.#batchesBefore) {
      this.#pauseMs = Math.min(
        Math.max(2 * this.#pauseMs, moveLimits.pauseMs),
        moveLimits.pauseMsMax,
      );
    }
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
    this.#hasMetLocks = true;
    return this.#nowMs() < this.#pausedUntilMs ? undefined : moveLimits.locksRetryMs;
  }

  /** The pause to ask for with the next batch, in milliseconds; zero for none. */
  pauseForCopy(): number {
    return this.#pause(this.#pauseMs);
  }

  /** The same for an attempt to release. The source pauses only if it does not release. */
  pauseForRelease(): number {
    return this.#pause(Math.max(this.#pauseMs, moveLimits.pauseMs));
  }

  #pause(pauseMs: number): number {
    const nowMs = this.#nowMs();
    if (pauseMs === 0 || nowMs < this.#pausedUntilMs + moveLimits.pauseGapMs) return 0;
    this.#pausedUntilMs = nowMs + pauseMs;
    return pauseMs;
  }
}
