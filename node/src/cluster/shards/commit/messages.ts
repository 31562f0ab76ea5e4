/** The log entries and the stored state of the two-phase commit. */
import {
  bool,
  bytes,
  embedded,
  etcd,
  message,
  optional,
  repeated,
  safeUint64,
  safeUint64s,
  string,
  uint32,
  uint64,
  uint64s,
  type MessageValue,
} from "@pyralog/chain/codec";

export const partBodyWire = message("pyralog.shards.PartBody", {
  /** A `partKind`. */
  kind: uint32(1),
  body: bytes(2),
  /** Who has asked for the writes, for the history. */
  user: string(3),
});
export type PartBody = MessageValue<typeof partBodyWire>;

export const decisionWire = message("pyralog.shards.Decision", {
  /** Above all reservations. */
  revision: safeUint64(1),
  verdict: bytes(2),
});
export type Decision = MessageValue<typeof decisionWire>;

/** A reservation names a prepared part in the whole cluster: no two shards issue one revision. */
const voteWire = message("pyralog.shards.Vote", { reservation: safeUint64(1), vote: bytes(2) });
export type Vote = MessageValue<typeof voteWire>;

const prepareWire = message("pyralog.shards.Prepare", {
  /** Random, and new for each attempt. A repeated prepare finds its part by it. */
  id: safeUint64(1),
  /** The deciding shard's id. */
  decider: string(2),
  part: embedded(3, partBodyWire),
});
export type Prepare = MessageValue<typeof prepareWire>;

/** Proposed at most once without a refusal: a coordinator that gets no answer inquires. */
const decideWire = message("pyralog.shards.Decide", {
  id: safeUint64(1),
  part: embedded(2, partBodyWire),
  votes: repeated(3, voteWire),
});
export type Decide = MessageValue<typeof decideWire>;

const finishWire = message("pyralog.shards.Finish", {
  reservation: safeUint64(1),
  /** Absent for an abort. */
  decision: optional(2, decisionWire),
  /** The decision cannot be learnt, so the part is aborted and kept for the operator. */
  isLost: bool(3),
});
export type Finish = MessageValue<typeof finishWire>;

const inquiryWire = message("pyralog.shards.Inquiry", {
  id: safeUint64(1),
  reservation: safeUint64(2),
});
export type Inquiry = MessageValue<typeof inquiryWire>;

/** What the shards found for a part of a cross-cluster transaction. */
const chainVoteWire = message("pyralog.shards.ChainVote", {
  id: uint64(1),
  refusal: string(2),
  keysHeld: uint32(3),
  reads: optional(4, etcd.txnResponseWire),
});
export type ChainVote = MessageValue<typeof chainVoteWire>;

export const commitCommandWire = message("pyralog.shards.CommitCommand", {
  /** Applied first, so that they can travel with any other command. */
  finishes: repeated(1, finishWire),
  prepare: optional(2, prepareWire),
  decide: optional(3, decideWire),
  /** To the decider, which aborts what it has not decided. */
  inquiries: repeated(4, inquiryWire),
  /** For each, its shard has finished all lower reservations that this one decides. */
  settled: safeUint64s(5),
  /** For cross-cluster transactions, on the root: a vote, and the ids that are written. */
  chainVote: optional(6, chainVoteWire),
  chainApplied: uint64s(7),
  /** On any shard: the ids whose locks end. */
  chainEnded: uint64s(8),
});
export type CommitCommand = MessageValue<typeof commitCommandWire>;

export const commitResultWire = message("pyralog.shards.CommitResult", {
  /** The refusal of the prepare or the decide. */
  code: string(1),
  detail: string(2),
  vote: optional(3, voteWire),
  decision: optional(4, decisionWire),
  /** One for each inquiry. */
  finishes: repeated(5, finishWire),
  /** The member that answers sets these two; `detail` says why a response is absent. */
  revision: safeUint64(6),
  response: optional(7, message("pyralog.shards.PartResponse", { encoded: bytes(1) })),
});
export type CommitResult = MessageValue<typeof commitResultWire>;

export const lockedRangeWire = message("pyralog.shards.LockedRange", {
  from: string(1),
  to: string(2),
});

export const preparedWire = message("pyralog.shards.Prepared", {
  prepare: embedded(1, prepareWire),
  reservation: safeUint64(2),
  reads: repeated(3, lockedRangeWire),
  writes: repeated(4, lockedRangeWire),
  vote: bytes(5),
  /** When the part was aborted without a decision, if it was. */
  lostAtMs: safeUint64(6),
  /** For keys that a restored shard left out of a cross-cluster transaction: its id. */
  crossClusterId: uint64(7),
});
export type Prepared = MessageValue<typeof preparedWire>;
