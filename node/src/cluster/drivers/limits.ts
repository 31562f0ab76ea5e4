/** What waits inside a member of a cluster, and how long. Times are etcd's where it has them. */
import { assert } from "@pyralog/chain/base";
import { messageBytesMax } from "#ports";
import { storageLimits } from "#storage";

export const clusterLimits = Object.freeze({
  tickMs: 100,
  heartbeatTicks: 1,
  electionTicks: 10,
  /** A request that has no answer by then may still take effect. */
  requestMsMax: 7_000,
  requestsWaitingMax: 50_000,
  /** A write waits so long for keys that a transaction across clusters holds: some blocks. */
  heldMsMax: 5_000,
  heldWritesMax: 10_000,
  /** Entries on their way to one follower. */
  inflightMessagesMax: 256,
  inflightBytesMax: 4 * 1024 * 1024,
  /** Entries that are applied at once. */
  appliedBytesMax: 2 * 1024 * 1024,
  /** A long entry, such as a range deletion, pauses after so long or so many batches of keys. */
  applySliceMs: 10,
  applySliceSteps: 128,
  messageBytes: 512 * 1024,
  uncommittedBytesMax: 48 * 1024 * 1024,
  /** Applied entries that are not saved yet: so much is replayed after a crash. */
  checkpointEntries: 20_000,
  checkpointBytes: 4 * 1024 * 1024,
  /** Of those entries themselves: refused writes and large reads fill the log, but save nothing. */
  checkpointLogBytes: 16 * 1024 * 1024,
  /** What a follower that was away can fetch from the log; beyond it, it gets the whole state. */
  entriesKept: 10_000,
  entriesKeptBytes: 32 * 1024 * 1024,
  /** Of a whole state, sent at once. */
  pieceBytes: 512 * 1024,
  /** Keys and versions that one turn of the event loop removes after a compaction. */
  cleanedPerTurn: 1_000,
  /** Table entries that a checkpoint prepares in one turn. */
  savedPerTurn: 64,
});

const { electionTicks, heartbeatTicks, messageBytes, pieceBytes } = clusterLimits;
const { heldMsMax, requestMsMax } = clusterLimits;
assert(heldMsMax < requestMsMax, "a client hears that a key is held before it gives up");
assert(electionTicks > heartbeatTicks, "a leader is heard before its followers campaign");
assert(
  clusterLimits.uncommittedBytesMax < storageLimits.recordBytesMax,
  "all that a leader accepts at once fits one log record, with its framing",
);
// One entry, of 1.5 MiB and more, may lie beyond the limit of a message.
assert(messageBytes < messageBytesMax.sync, "a message of entries fits its channel");
assert(pieceBytes < messageBytesMax.sync, "a piece of a state fits its channel");
