/**
 * The formats of a tamper-evident history: a log's id, its leaves and the proof file. The tree is
 * RFC 9162's (`#merkle`), and docs/internals/adr/032-history-log.md has the reasons.
 */
export {
  historyCommitment,
  historyLeafHash,
  historyLogId,
  historySaltBytes,
  isOpenedBy,
} from "./leaf.ts";
export {
  checkHistoryProof,
  HistoryProofError,
  historyProofFromJson,
  historyProofToJson,
  type HistoryAnchor,
  type HistoryProof,
} from "./proof-file.ts";
