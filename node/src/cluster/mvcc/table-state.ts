import { bool, int64, message, repeated, safeUint64, uint64 } from "@pyralog/chain/codec";

/** The revisions between these two belong to a history that a restore has dropped. */
export interface RevisionGap {
  readonly after: number;
  readonly before: number;
}

export interface TableState {
  readonly appliedIndex: number;
  readonly revision: number;
  readonly compactRevision: number;
  /** The last compaction whose obsolete versions have been removed. */
  readonly cleanedRevision: number;
  readonly gaps?: readonly RevisionGap[];
  /** Whether the saved index matches the blocks. A release without an index drops this field. */
  readonly isIndexed?: boolean;
  readonly purgedRevision?: number;
}

const wire = message("pyralog.cluster.TableState", {
  appliedIndex: uint64(1),
  revision: int64(2),
  compactRevision: int64(3),
  cleanedRevision: int64(4),
  gaps: repeated(
    5,
    message("pyralog.cluster.RevisionGap", { after: safeUint64(1), before: safeUint64(2) }),
  ),
  isIndexed: bool(6),
  purgedRevision: safeUint64(7),
});

export function encodeState(state: TableState): Uint8Array {
  return wire.encode({
    appliedIndex: BigInt(state.appliedIndex),
    revision: BigInt(state.revision),
    compactRevision: BigInt(state.compactRevision),
    cleanedRevision: BigInt(state.cleanedRevision),
    gaps: state.gaps ?? [],
    isIndexed: state.isIndexed ?? false,
    purgedRevision: state.purgedRevision ?? 0,
  });
}

export function decodeState(encoded: Uint8Array): TableState {
  const state = wire.decode(encoded);
  return {
    appliedIndex: Number(state.appliedIndex),
    revision: Number(state.revision),
    compactRevision: Number(state.compactRevision),
    cleanedRevision: Number(state.cleanedRevision),
    gaps: state.gaps,
    isIndexed: state.isIndexed,
    purgedRevision: state.purgedRevision,
  };
}

/** Returns the end of the gap that contains the revision, if any. */
export function gapEnd(gaps: readonly RevisionGap[], revision: number): number | undefined {
  return gaps.find(({ after, before }) => after < revision && revision < before)?.before;
}
