/** The entry that says how far the rest of the table is. */
import { int64, message, uint64 } from "@pyralog/chain/codec";

export interface TableState {
  readonly appliedIndex: number;
  readonly revision: number;
  readonly compactRevision: number;
  /** Up to which compaction the replaced versions have been removed. */
  readonly cleanedRevision: number;
}

const wire = message("pyralog.cluster.TableState", {
  appliedIndex: uint64(1),
  revision: int64(2),
  compactRevision: int64(3),
  cleanedRevision: int64(4),
});

export function encodeState(state: TableState): Uint8Array {
  return wire.encode({
    appliedIndex: BigInt(state.appliedIndex),
    revision: BigInt(state.revision),
    compactRevision: BigInt(state.compactRevision),
    cleanedRevision: BigInt(state.cleanedRevision),
  });
}

export function decodeState(encoded: Uint8Array): TableState {
  const state = wire.decode(encoded);
  return {
    appliedIndex: Number(state.appliedIndex),
    revision: Number(state.revision),
    compactRevision: Number(state.compactRevision),
    cleanedRevision: Number(state.cleanedRevision),
  };
}
