/** The source's side of the copy. Every member gives the same versions for a cursor. */
import { bytesFromLatin1, emptyBytes, latin1FromBytes, type Work } from "@pyralog/chain/base";
import {
  isInside,
  keysPerStep,
  type KeyHistory,
  type KeyRange,
  type Version,
  type Versions,
} from "#cluster/mvcc";
import { moveLimits } from "./limits.ts";
import type { Cursor, Transfer, VersionBatch } from "./messages.ts";

interface Asked extends Pick<Transfer, "baseRevision" | "compactRevision"> {
  readonly range: KeyRange;
  readonly from: Cursor;
  /** No write to the range will get this revision or a lower one. */
  readonly stableRevision: number;
}

/** @yields between batches of keys */
export function* readVersions(
  versions: Versions,
  asked: Asked,
): Work<Pick<VersionBatch, "versions" | "next" | "isCaughtUp">> {
  const batch = new Batch(versions);
  const { from, baseRevision, stableRevision } = asked;
  const inKeys = from.isCatchingUp ? undefined : yield* readKeys(batch, asked);
  const start = from.isCatchingUp ? from : changesFrom(baseRevision + 1);
  const next = inKeys ?? (yield* readChanges(batch, { ...asked, from: start }));
  const end = start.main > stableRevision ? start : changesFrom(stableRevision + 1);
  return { versions: batch.taken, next: next ?? end, isCaughtUp: next === undefined };
}

class Batch {
  readonly versions: Versions;
  readonly taken: VersionBatch["versions"][number][] = [];
  visits = 0;
  #bytes = 0;
  #slowReads: number;

  constructor(versions: Versions) {
    this.versions = versions;
    this.#slowReads = versions.cache.slowReads;
  }

  /** Whether a read has waited for the disk since the last call. */
  hasWaited(): boolean {
    const before = this.#slowReads;
    this.#slowReads = this.versions.cache.slowReads;
    return this.#slowReads > before;
  }

  get isFull(): boolean {
    return (
      this.taken.length >= moveLimits.batchVersions ||
      this.#bytes >= moveLimits.batchBytes ||
      this.visits >= moveLimits.batchVisitsMax
    );
  }

  /**
   * Takes whole revisions, and returns the next one if the batch is full before the end.
   * @yields after a read that waited for the disk
   */
  *takeHistory(
    history: KeyHistory,
    { start, end }: Record<"start" | "end", number>,
  ): Work<number | undefined> {
    let last = 0;
    this.visits++;
    for (const version of history.since(start)) {
      if (version.main > end) break;
      if (this.isFull && last > 0 && version.main > last) return version.main;
      this.take(version);
      last = version.main;
      if (this.hasWaited()) yield;
    }
    return undefined;
  }

  take({ row, sub }: Version): void {
    this.taken.push({ sub, record: this.versions.encoded(row).slice() });
    this.#bytes += row.bytes;
  }
}

/**
 * Returns the cursor at which the batch was full. It skips compacted versions, since members differ
 * in how many of them they have removed.
 * @yields between batches of keys
 */
function* readKeys(batch: Batch, asked: Asked): Work<Cursor | undefined> {
  const { range, from, baseRevision, compactRevision } = asked;
  const first = from.key.length === 0 ? range.from : latin1FromBytes(from.key);
  for (const histories of batch.versions.batches({ from: first, to: range.to })) {
    for (const history of histories) {
      const kept = history.at(compactRevision)?.main ?? compactRevision;
      const start = Math.max(kept, history.key === first ? from.main : 0);
      const span = { start, end: baseRevision };
      const main = batch.isFull ? start : yield* batch.takeHistory(history, span);
      if (main !== undefined) return { ...from, key: bytesFromLatin1(history.key), main };
    }
    yield;
  }
  return undefined;
}

/** @yields between batches of versions */
function* readChanges(batch: Batch, asked: Asked): Work<Cursor | undefined> {
  const { range, from, stableRevision } = asked;
  for (const version of batch.versions.since(from.main, from.sub)) {
    const { main, sub, history } = version;
    if (main > stableRevision) break;
    if (batch.isFull) return { ...changesFrom(main), sub };
    if (isInside(range, history.key)) batch.take(version);
    if (++batch.visits % keysPerStep === 0 || batch.hasWaited()) yield;
  }
  return undefined;
}

function changesFrom(main: number): Cursor {
  return { isCatchingUp: true, key: emptyBytes, main, sub: 0, logs: [] };
}
