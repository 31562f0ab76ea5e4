/** A part as the cluster keeps it from the height that brought it until the outcome. */
import {
  bool,
  embedded,
  enumeration,
  etcd,
  message,
  optional,
  string,
  uint32,
  type MessageValue,
} from "@pyralog/chain/codec";

/** What is known of the outcome of a part that is still kept. */
export const decision = { pending: 0, committed: 1, forgotten: 2, missed: 3 } as const;

export const preparedPartWire = message("pyralog.cluster.PreparedPart", {
  /** Whole, also after a no: the chain may have got another answer from this cluster before. */
  part: embedded(1, etcd.chainPartWire),
  isYes: bool(2),
  /** A `PartRefusal`; empty for a yes. */
  reason: string(3),
  reads: optional(4, etcd.txnResponseWire),
  /** How many keys it holds, as the account's limit counts them. */
  keysHeld: uint32(5),
  /** Whether the chain has the cluster's answer. */
  isAnswered: bool(6),
  /** A `decision`. */
  decision: enumeration(7),
});
export type PreparedPart = MessageValue<typeof preparedPartWire>;
