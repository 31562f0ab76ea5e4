/** A part as the cluster stores it until the outcome is applied. */
import {
  bool,
  embedded,
  enumeration,
  etcd,
  message,
  optional,
  safeUint64,
  string,
  uint32,
  type MessageValue,
} from "@pyralog/chain/codec";

/** The known outcome of a stored part. */
export const decision = { pending: 0, committed: 1, forgotten: 2, missed: 3 } as const;

/**
 * A part on the keys of other shards waits for them to lock the keys before it is voted on, and to
 * write them after its commit.
 */
export const stage = { local: 0, voting: 1, voted: 2, committing: 3 } as const;

export const preparedPartWire = message("pyralog.cluster.PreparedPart", {
  /** Kept even after a vote to abort: the chain may already have another vote of this cluster. */
  part: embedded(1, etcd.chainPartWire),
  isYes: bool(2),
  /** A `PartRefusal`; empty after a vote to commit. */
  reason: string(3),
  reads: optional(4, etcd.txnResponseWire),
  /** The number of locked keys that count toward the account's limit. */
  keysHeld: uint32(5),
  /** Whether the chain has recorded the cluster's vote. */
  isAnswered: bool(6),
  /** A `decision`. */
  decision: enumeration(7),
  /** A `stage`. */
  stage: enumeration(8),
  /** While voting: the limits of the height that brought the part. */
  keysMax: uint32(9),
  readsBytesMax: uint32(10),
  /** While committing: the root's revision when that began. The writes get a higher one. */
  committingAt: safeUint64(11),
  /** The keys' revisions are at most this one until it is written. Zero if that is unknown. */
  heldAt: safeUint64(12),
});
export type PreparedPart = MessageValue<typeof preparedPartWire>;
