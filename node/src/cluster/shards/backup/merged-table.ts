/**
 * Merges the tables of all shards into that of one unsharded cluster, at one revision. The root's
 * table gives the revision and everything but keys. Then each shard, the root too, gives its
 * versions up to that revision, which become late versions of the merged store.
 */
import { concatBytes } from "@pyralog/chain/base";
import { homeOfEntry, isLogNote, logOfNote, revertedNote } from "#cluster/history";
import {
  decodeState,
  encodeState,
  endless,
  endedLeaseNote,
  isInside,
  kindOfEntry,
  leaseFromNoteKey,
  nameFromSpan,
  noteFromKey,
  stateKey,
  StoredRecord,
  unsharedLease,
  versionKey,
  type KeyRange,
  type TableState,
} from "#cluster/mvcc";
import type { RangeGap } from "#cluster/replicas";

export type TableEntry = readonly [key: Uint8Array, value: Uint8Array];

/** The shard map, prepared parts and moves; and SQL indexes, which are then built again. */
const droppedNotes = ["shards/", "tables/index/"];

/** Whether the merged table takes this entry of the root's. A load derives the map again. */
export function isRootEntry(key: Uint8Array): boolean {
  const kind = kindOfEntry(key);
  if (kind === "history" || isLogNote(key)) return false;
  if (kind === "note")
    return (
      !droppedNotes.some((folder) => noteFromKey(key).startsWith(folder)) &&
      leaseFromNoteKey(key) === undefined
    );
  return kind !== "version" && kind !== "map" && kind !== "secondary";
}

/** Chooses what one shard gives. Entries must come in key order. */
export class ShardShare {
  readonly #revision: number;
  readonly #owned: readonly KeyRange[];
  readonly #leases = new Set<bigint>();
  readonly #endedLeases: bigint[] = [];
  /** The homes of the history logs that the shard serves. */
  readonly #logs = new Set<string>();

  constructor(parts: { readonly revision: number; readonly owned: readonly KeyRange[] }) {
    this.#revision = parts.revision;
    this.#owned = parts.owned;
  }

  /** The leases that versions have named since the last call, and that the table lacks. */
  takeEndedLeases(): readonly bigint[] {
    return this.#endedLeases.splice(0);
  }

  /** Returns what to give of the entry's value; undefined for nothing. */
  of([key, value]: TableEntry): Uint8Array | undefined {
    const kind = kindOfEntry(key);
    if (kind === "version") return this.#ofBlock(value);
    if (kind === "history") return this.#logs.has(homeOfEntry(key)) ? value : undefined;
    if (isLogNote(key)) return this.#ofLog(value);
    const lease = leaseFromNoteKey(key);
    if (lease !== undefined) this.#leases.add(lease);
    return kind === "state" || lease !== undefined ? value : undefined;
  }

  #ofLog(note: Uint8Array): Uint8Array | undefined {
    const { home, range } = logOfNote(note);
    if (!this.#owned.some((one) => isInside(one, range.from))) return undefined;
    this.#logs.add(home);
    return revertedNote(note, this.#revision);
  }

  #ofBlock(block: Uint8Array): Uint8Array | undefined {
    const kept: Uint8Array[] = [];
    const record = new StoredRecord(block);
    for (let from = 0; record.next(); from = record.end) {
      const name = nameFromSpan(record.key);
      if (record.main > this.#revision || !this.#owned.some((one) => isInside(one, name))) continue;
      if (record.lease !== 0n && !this.#leases.has(record.lease)) {
        this.#leases.add(record.lease);
        this.#endedLeases.push(record.lease);
      }
      kept.push(block.subarray(from, record.end));
    }
    return kept.length === 0 ? undefined : concatBytes(kept);
  }
}

/** Whether the ranges hold each key exactly once. They do not during a handover. */
export function isWholeKeySpace(ranges: readonly KeyRange[]): boolean {
  const sorted = ranges.toSorted((one, other) => (one.from < other.from ? -1 : 1));
  const isJoined = sorted.every(({ from }, at) => from === (sorted[at - 1]?.to ?? ""));
  return isJoined && sorted.at(-1)?.to === endless;
}

export class MergedTable {
  readonly #root: TableState;
  #compactRevision: number;
  #gaps: NonNullable<TableState["gaps"]> = [];
  #blocks = 0;
  readonly #leases = new Set<bigint>();

  constructor(rootState: Uint8Array) {
    this.#root = decodeState(rootState);
    this.#compactRevision = this.#root.compactRevision;
  }

  get revision(): number {
    return this.#root.revision;
  }

  /** Whether a shard was compacted past the revision before its table was opened. */
  get isCompacted(): boolean {
    return this.#compactRevision > this.revision;
  }

  /** Call for each shard. Its revisions below `ownUntil` have no order among the others'. */
  include({
    state,
    ownUntil,
    gaps: moved,
  }: {
    readonly state: Uint8Array;
    readonly ownUntil: number;
    readonly gaps: readonly RangeGap[];
  }): void {
    const { compactRevision, gaps: own = [] } = decodeState(state);
    const gaps = [...own, ...moved];
    this.#compactRevision = Math.max(
      this.#compactRevision,
      compactRevision,
      ownUntil > 0 ? ownUntil : -1,
    );
    this.#gaps = [...this.#gaps, ...gaps.filter(({ before }) => before <= this.revision)];
  }

  /** Takes an entry of a shard's share, and returns the merged table's. */
  add([key, value]: TableEntry): TableEntry {
    if (kindOfEntry(key) === "history" || isLogNote(key)) return [key, value];
    const lease = leaseFromNoteKey(key);
    if (lease === undefined)
      return [versionKey({ main: this.revision + 1, sub: this.#blocks++ }), value];
    this.#leases.add(lease);
    return [key, unsharedLease(value)];
  }

  /**
   * Ended leases come back with the shortest TTL, so that their keys expire after a restore.
   * @yields the last entries
   */
  *end(endedLeases: Iterable<bigint>): Generator<TableEntry, undefined> {
    for (const id of endedLeases) if (!this.#leases.has(id)) yield endedLeaseNote(id);
    const state = {
      appliedIndex: this.#root.appliedIndex,
      // The blocks arrive with a revision of their own.
      revision: this.revision + 1,
      compactRevision: this.#compactRevision,
      cleanedRevision: -1,
      gaps: this.#gaps,
    };
    yield [stateKey, encodeState(state)];
  }
}
