/**
 * Tamper-evident history: for each logged prefix, an append-only Merkle log of its changes
 * (docs/internals/adr/032-history-log.md). Pure, and part of the replicated state.
 */
export { History } from "./history.ts";
export { historyLimits } from "./limits.ts";
export { historyCallWire, keyOfCall, readHistory, type HistoryCall } from "./read-history.ts";
export { homeOfEntry, isLogNote, logOfNote, revertedNote } from "./saved-logs.ts";
export { logPieceWire, logPositionWire, type LogPiece, type LogPosition } from "./messages.ts";
export { LogMoves } from "./log-moves.ts";
