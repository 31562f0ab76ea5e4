import {
  bool,
  bytes,
  message,
  optional,
  safeUint64,
  string,
  uint32,
  uint64s,
  type MessageValue,
} from "@pyralog/chain/codec";
import { decisionWire, partBodyWire } from "#cluster/shards";

export const commitCallWire = message("pyralog.replication.CommitCall", {
  /** A `CommitCommand` for the shard's log; answered with a `CommitResult`. */
  command: bytes(1),
  /** How long a prepare or a decide may wait for its locks. */
  waitMs: uint32(2),
  /** Asks for the response of this part, or of the one that the command decides. */
  respond: optional(
    3,
    message("pyralog.replication.Respond", {
      part: optional(1, partBodyWire),
      decision: optional(2, decisionWire),
    }),
  ),
  /** A decider's id; answered with a `Progress`. */
  progressOf: string(4),
  /** Refused unless all participants have finished what this shard has committed. */
  drain: bool(5),
  /** To the root: ids of cross-cluster transactions; answered with those that have `Ended`. */
  endedOf: uint64s(6),
});
export type CommitCall = MessageValue<typeof commitCallWire>;

export const progressWire = message("pyralog.replication.CommitProgress", {
  /** All lower reservations that wait for the decider have ended. */
  below: safeUint64(1),
  isWaiting: bool(2),
});

export const endedWire = message("pyralog.replication.Ended", { ids: uint64s(1) });
