/**
 * The replicated state that makes unified shards one key space. Pure; its drivers are in
 * `federation/replication/shards`, and the shard map is in `cluster/replicas`.
 */
export type { ChainHolds } from "./commit/chain-holds.ts";
export { chainPartWire } from "./commit/chain-parts.ts";
export { bulkLimits, markWire, type BulkMark, type BulkMarks } from "./bulk/bulk-marks.ts";
export { bulkPartWire } from "./bulk/bulk-part.ts";
export type { Commits } from "./commit/commits.ts";
export { KeyLocks } from "./commit/key-locks.ts";
export { commitLimits } from "./commit/limits.ts";
export {
  commitCommandWire,
  commitResultWire,
  decisionWire,
  partBodyWire,
  type ChainVote,
  type CommitCommand,
  type CommitResult,
  type Decision,
  type Finish,
  type PartBody,
  type Prepared,
  type Vote,
} from "./commit/messages.ts";
export { partKind, type Locks } from "./commit/part.ts";
export { SplitTxn } from "./commit/split-txn.ts";
export { txnPartWire } from "./commit/txn-messages.ts";
export {
  isRootEntry,
  isWholeKeySpace,
  MergedTable,
  ShardShare,
  type TableEntry,
} from "./backup/merged-table.ts";
export { joinRanges, pieceRequest } from "./join-ranges.ts";
export { moveLimits } from "./moves/limits.ts";
export {
  cursorWire,
  moveCommandWire,
  versionBatchWire,
  type MoveCommand,
  type VersionBatch,
} from "./moves/messages.ts";
export type { Moves } from "./moves/moves.ts";
export { sharedLeaseLimits } from "./leases/limits.ts";
export {
  attachPartWire,
  grantPartWire,
  leaseCommandWire,
  leaseRecordsWire,
  leaseRecordWire,
  revokePartWire,
  type AttachBody,
  type LeaseCommand,
  type LeaseRecord,
} from "./leases/messages.ts";
export { reservationEnded, type Reservations } from "./reservations.ts";
export { ShardMachine } from "./shard-machine.ts";
export type { ShardTopic } from "./shard-part.ts";
