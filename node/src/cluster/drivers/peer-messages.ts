import {
  bool,
  byteStrings,
  embedded,
  etcd,
  int64,
  message,
  optional,
  raftMessageWire,
  repeated,
  safeUint64,
  string,
  uint32,
  uint64,
  type MessageValue,
} from "@pyralog/chain/codec";
import { lineageWire } from "./membership/lineage.ts";

/** A piece of a state transfer. The Raft snapshot message follows the last piece. */
const pieceWire = message("pyralog.cluster.v1.Piece", {
  isFirst: bool(1),
  keys: byteStrings(2),
  values: byteStrings(3),
  /** In the last piece: the index of the last entry that the state includes. */
  index: safeUint64(4),
});
export type Piece = MessageValue<typeof pieceWire>;

const moveLeaderWire = message("pyralog.cluster.v1.MoveLeader", {
  to: safeUint64(1),
  group: uint32(2),
});

/** A request from one member to another, usually the leader. */
export const questionWire = message("pyralog.cluster.v1.Question", {
  number: safeUint64(1),
  keepAlive: optional(2, message("pyralog.cluster.v1.KeepAlive", { lease: int64(1) })),
  timeToLive: optional(3, message("pyralog.cluster.v1.TimeToLive", { lease: int64(1) })),
  promote: optional(4, message("pyralog.cluster.v1.Promote", { member: safeUint64(1) })),
  moveLeader: optional(5, moveLeaderWire),
  piece: optional(6, pieceWire),
  allocateIds: optional(7, etcd.allocateIdsRequestWire),
  /** Requests a transfer of a state that is newer than this entry. */
  state: optional(8, message("pyralog.cluster.v1.WantedState", { after: safeUint64(1) })),
  /** Keys whose index pages a batch is about to need. Earlier releases ignore it. */
  readAhead: optional(9, message("pyralog.cluster.v1.ReadAhead", { keys: byteStrings(1) })),
});
export type Question = MessageValue<typeof questionWire>;

const answerWire = message("pyralog.cluster.v1.Answer", {
  number: safeUint64(1),
  /** A `ClusterError` code; empty on success. */
  error: string(2),
  /** A lease's TTL in seconds, or the first allocated id. */
  value: int64(3),
});
export type PeerAnswer = MessageValue<typeof answerWire>;

/** Sent to each connected peer twice a second. */
const greetingWire = message("pyralog.cluster.v1.Greeting", {
  clusterId: uint64(1),
  /** The sender's lineage, or that of the restore which fenced the sender. */
  lineage: embedded(2, lineageWire),
  /** The sender's record of the receiver (this field and the next two). */
  isMember: bool(3),
  hasStarted: bool(4),
  admittedIndex: safeUint64(5),
  /** For a fellow member to keep; see `voucherFor`. */
  voucher: string(6),
  /** The voucher that the receiver once gave to the sender. */
  heldVoucher: string(7),
  /** The sender has stopped, because its history was founded after the loss of a home. */
  isRefounded: bool(8),
});
export type Greeting = MessageValue<typeof greetingWire>;

/** Equal among members of one history. Zero where it is not known, as in earlier releases. */
const historyWire = message("pyralog.cluster.v1.HistoryStamp", {
  /** One more than the lineage's `restoredMs`. */
  generation: safeUint64(1),
  /** Hash of the cluster's identity key. It tells apart two clusters with the same founders. */
  keyHash: uint32(2),
});
export type HistoryStamp = MessageValue<typeof historyWire>;

export const peerMessageWire = message("pyralog.cluster.v1.PeerMessage", {
  group: uint32(1),
  raft: repeated(2, raftMessageWire),
  question: optional(3, questionWire),
  answer: optional(4, answerWire),
  /** The feature level of the sender's release; zero from a release of level 1. */
  level: uint32(5),
  history: embedded(6, historyWire),
  greeting: optional(7, greetingWire),
  /** The sender's version and commit, only beside a greeting. */
  release: string(8),
});
export type PeerMessage = MessageValue<typeof peerMessageWire>;
