/**
 * What heights of the chain bring a cluster, as one entry of its log each, and which accounts of
 * the chain may touch which of its keys (pyralog.cluster.v1.Across).
 */
import {
  bool,
  bytes,
  embedded,
  enumeration,
  enumerationOf,
  message,
  optional,
  repeated,
  string,
  uint32,
  uint64,
  type MessageValue,
} from "../wire/index.ts";
import { responseHeaderWire, txnRequestWire } from "./kv.ts";

/** What the chain has as this cluster's answer already: it binds the cluster. */
export const boundAnswer = { open: 0, yes: 1, no: 2 } as const;

export const chainPartWire = message("pyralog.cluster.ChainPart", {
  id: uint64(1),
  /** 20 bytes. */
  account: bytes(2),
  txn: optional(3, txnRequestWire),
  /** For whom the values that it reads are sealed; empty where nobody wants them. */
  replyKey: bytes(4),
  /** The last height at which the chain may decide. */
  deadline: uint64(5),
  bound: enumeration(6),
  /** Why the part could not even be read; then there is no `txn`. */
  refusal: string(7),
  /** The ciphertext of a part that could not be decrypted, for a leader that has the key. */
  sealed: bytes(8),
});
export type ChainPart = MessageValue<typeof chainPartWire>;

export const chainOutcomeWire = message("pyralog.cluster.ChainOutcome", {
  id: uint64(1),
  isCommitted: bool(2),
});
export type ChainOutcome = MessageValue<typeof chainOutcomeWire>;

/** What the chain took as this cluster's answer. */
export const chainAnswerWire = message("pyralog.cluster.ChainAnswer", {
  id: uint64(1),
  isYes: bool(2),
});
export type ChainAnswer = MessageValue<typeof chainAnswerWire>;

/** The parameters of the chain that bound an answer. */
const answerLimitsWire = message("pyralog.cluster.AnswerLimits", {
  /** Of the values that a part reads, before encryption. */
  readsBytesMax: uint32(1),
});

const transactionIdWire = message("pyralog.cluster.TransactionId", { id: uint64(1) });

/** All that one height brought this cluster. It takes effect once, whoever proposes it. */
export const chainHeightWire = message("pyralog.cluster.ChainHeight", {
  height: uint64(1),
  parts: repeated(2, chainPartWire),
  outcomes: repeated(3, chainOutcomeWire),
  answers: repeated(4, chainAnswerWire),
  /** The leader's settings: members may have others, and must decide alike. */
  deadlineHeightsMax: uint64(5),
  accountKeysMax: uint32(6),
  /** With it the log has all that the chain had decided by then. */
  isCurrent: bool(7),
  /** Absent in entries of earlier releases. */
  answerLimits: optional(8, answerLimitsWire),
  /** The operator address under which the leader follows the chain. */
  cluster: bytes(9),
  /** Prepared transactions whose outcome neither a block nor the chain's state has any more. */
  forgotten: repeated(10, transactionIdWire),
  /** Transactions that this cluster voted for and that were committed in skipped blocks. */
  missed: repeated(11, chainPartWire),
  /** Unreadable parts that the leader has decrypted. They take effect at any height. */
  decrypted: repeated(12, chainPartWire),
});
export type ChainHeight = MessageValue<typeof chainHeightWire>;

/** An account of the chain may read, or read and write, all keys that begin so. */
export const accountGrantWire = message("pyralog.cluster.v1.AccountGrant", {
  /** 20 bytes. */
  account: bytes(1),
  prefix: bytes(2),
  isReadOnly: bool(3),
});
export type AccountGrant = MessageValue<typeof accountGrantWire>;

/** Puts the grant in the place of one of the same account and prefix, or takes that away. */
export const changeGrantWire = message("pyralog.cluster.ChangeGrant", {
  grant: embedded(1, accountGrantWire),
  isRevoked: bool(2),
});
export type ChangeGrant = MessageValue<typeof changeGrantWire>;

/** Where blocks are gone that the cluster has not read, it goes on without them. */
export const skipBlocksRequestWire = message("pyralog.cluster.v1.SkipBlocksRequest", {});

/** Zero is refused, so that an omitted field never means abort. */
export const resolution = { commit: 1, abort: 2 } as const;

/** An administrator's decision on an in-doubt transaction; also its log entry. */
export const resolveRequestWire = message("pyralog.cluster.v1.ResolveRequest", {
  id: uint64(1),
  resolution: enumerationOf("pyralog.cluster.v1.Resolution", resolution)(2),
});
export type ResolveRequest = MessageValue<typeof resolveRequestWire>;

export const resolveResponseWire = message("pyralog.cluster.v1.ResolveResponse", {
  header: optional(1, responseHeaderWire),
  /** The commit is recorded, and is applied after an earlier in-doubt transaction. */
  isDeferred: bool(2),
});

export const inDoubtRequestWire = message("pyralog.cluster.v1.InDoubtRequest", {});

const lockedRangeWire = message("pyralog.cluster.v1.LockedRange", {
  key: bytes(1),
  /** As in a RangeRequest. */
  rangeEnd: bytes(2),
});

const inDoubtTransactionWire = message("pyralog.cluster.v1.InDoubtTransaction", {
  id: uint64(1),
  /** The sender: 20 bytes. */
  account: bytes(2),
  /** `unreadable`, `forgotten`, `missed`, `deferred` or `unfollowed`. */
  reason: string(3),
  /** Whether it is known to be committed. */
  isCommitted: bool(4),
  /** The first of `lockCount`. */
  locks: repeated(5, lockedRangeWire),
  lockCount: uint32(6),
});
export type InDoubtTransaction = MessageValue<typeof inDoubtTransactionWire>;

export const inDoubtResponseWire = message("pyralog.cluster.v1.InDoubtResponse", {
  header: optional(1, responseHeaderWire),
  /** The oldest of `count`. */
  transactions: repeated(2, inDoubtTransactionWire),
  count: uint32(3),
});

export const grantRequestWire = message("pyralog.cluster.v1.GrantRequest", {
  grant: embedded(1, accountGrantWire),
});

export const revokeRequestWire = message("pyralog.cluster.v1.RevokeRequest", {
  account: bytes(1),
  prefix: bytes(2),
});

export const grantsRequestWire = message("pyralog.cluster.v1.GrantsRequest", {});

/** Of each of the three requests: the grants as they are now. */
export const grantsResponseWire = message("pyralog.cluster.v1.GrantsResponse", {
  header: optional(1, responseHeaderWire),
  grants: repeated(2, accountGrantWire),
});
