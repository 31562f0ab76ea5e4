/** Queue limits and timeouts of a cluster member. Times are etcd's, where etcd has them. */
import { assert } from "@pyralog/chain/base";
import { messageBytesMax } from "#ports";
import { storageLimits } from "#storage";

export const clusterLimits = Object.freeze({
  tickMs: 100,
  heartbeatTicks: 1,
  electionTicks: 10,
  /** How long a member that is busy with one batch of entries puts off an election. */
  busyTicksMax: 50,
  /** The request timeout. A timed-out request may still take effect. */
  requestMsMax: 7_000,
  requestsWaitingMax: 50_000,
  /** How long a write waits for keys locked by a cross-cluster transaction: a few blocks. */
  heldMsMax: 5_000,
  heldWritesMax: 10_000,
  /** Raft's flow control: unacknowledged appends per follower. */
  inflightMessagesMax: 256,
  inflightBytesMax: 4 * 1024 * 1024,
  /** A leader that appends at least this often may delay a bare commit index for this long. */
  busyAppendMsMax: 3,
  commitNoticeMsMax: 2,
  /** The maximum size of one batch of applied entries. */
  appliedBytesMax: 2 * 1024 * 1024,
  /** A long entry, like a range deletion, yields after this time or this many batches of keys. */
  applySliceMs: 10,
  applySliceSteps: 128,
  messageBytes: 512 * 1024,
  uncommittedBytesMax: 48 * 1024 * 1024,
  /** Limits on applied entries that are not saved yet, and so on the replay after a crash. */
  checkpointEntries: 20_000,
  checkpointBytes: 4 * 1024 * 1024,
  /** The unsaved entries' size in the log, including those that changed no state. */
  checkpointLogBytes: 16 * 1024 * 1024,
  /** Entries kept for a lagging follower; one that is further behind gets a snapshot. */
  entriesKept: 10_000,
  entriesKeptBytes: 32 * 1024 * 1024,
  /** Instead, while a follower gets a snapshot: it would otherwise need another when it is done. */
  entriesHeld: 400_000,
  entriesHeldBytes: 128 * 1024 * 1024,
  /** The chunk size of a snapshot transfer. */
  pieceBytes: 512 * 1024,
  /** Keys and versions that one turn of the event loop removes after a compaction. */
  cleanedPerTurn: 1_000,
  /** Table entries that a checkpoint prepares in one turn, and for how long. */
  savedPerTurn: 64,
  saveSliceMs: 2,
  /** Index pages are written in batches of this size, ahead of their checkpoint. */
  aheadBatchBytes: 2 * 1024 * 1024,
});

const { electionTicks, heartbeatTicks, messageBytes, pieceBytes } = clusterLimits;
const { heldMsMax, requestMsMax } = clusterLimits;
assert(heldMsMax < requestMsMax, "a client hears that a key is held before it gives up");
assert(electionTicks > heartbeatTicks, "a leader is heard before its followers campaign");
assert(
  clusterLimits.uncommittedBytesMax < storageLimits.recordBytesMax,
  "all that a leader accepts at once fits one log record, with its framing",
);
// A message may exceed `messageBytes` by one entry, which can have over 1.5 MiB.
assert(messageBytes < messageBytesMax.sync, "a message of entries fits its channel");
assert(pieceBytes < messageBytesMax.sync, "a piece of a state fits its channel");
