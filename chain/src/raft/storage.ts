import type { ConfState, Entry, HardState, Snapshot } from "./types.ts";

/**
 * What a node has on its disk, as far as Raft reads it. Whoever runs the node writes what `ready`
 * asks for before `advance`. Reading answers at once, so the log's tail is kept in memory.
 */
export interface LogStorage {
  initialState(): { readonly hardState: HardState; readonly confState: ConfState };
  /**
   * The entries from `low` up to, without, `high`, as many as `bytesMax` holds but one at least.
   * @throws RaftError `COMPACTED` or `UNAVAILABLE`
   */
  entries(low: number, high: number, bytesMax: number): readonly Entry[];
  /**
   * Also of the entry before the first, which a snapshot covers.
   * @throws RaftError `COMPACTED` or `UNAVAILABLE`
   */
  term(index: number): number;
  firstIndex(): number;
  lastIndex(): number;
  /** @throws RaftError `SNAPSHOT_TEMPORARILY_UNAVAILABLE` while one is still being made. */
  snapshot(): Snapshot;
}
