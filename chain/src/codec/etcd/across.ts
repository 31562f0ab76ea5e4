/**
 * Cross-cluster transactions in a cluster's Raft log, one entry per chain height, and the grants
 * that let chain accounts access its keys (pyralog.cluster.v1.Across).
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

/** This cluster's vote as already recorded on the chain, which it must honour. */
export const boundAnswer = { open: 0, yes: 1, no: 2 } as const;

/** What the leader found when it decrypted the shielded payment that a part discloses. */
const partPaymentWire = message("pyralog.cluster.PartPayment", {
  /** The shielded address that can spend the note: 64 bytes. */
  payee: bytes(1),
  amount: string(2),
  /** Whether the transaction has no other part, so that this cluster's vote decides it. */
  isOnlyPart: bool(3),
});
export type PartPayment = MessageValue<typeof partPaymentWire>;

export const chainPartWire = message("pyralog.cluster.ChainPart", {
  id: uint64(1),
  /** 20 bytes. */
  account: bytes(2),
  txn: optional(3, txnRequestWire),
  /** The public key to encrypt read results to; empty if they are not wanted. */
  replyKey: bytes(4),
  /** The last height at which the chain may decide. */
  deadline: uint64(5),
  bound: enumeration(6),
  /** Why the part could not be decoded, in which case `txn` is absent. */
  refusal: string(7),
  /** The ciphertext of a part that could not be decrypted, for a leader that has the key. */
  sealed: bytes(8),
  /** From feature level 2 on. */
  payment: optional(9, partPaymentWire),
});
export type ChainPart = MessageValue<typeof chainPartWire>;

export const chainOutcomeWire = message("pyralog.cluster.ChainOutcome", {
  id: uint64(1),
  isCommitted: bool(2),
});
export type ChainOutcome = MessageValue<typeof chainOutcomeWire>;

/** This cluster's vote as the chain recorded it. */
export const chainAnswerWire = message("pyralog.cluster.ChainAnswer", {
  id: uint64(1),
  isYes: bool(2),
});
export type ChainAnswer = MessageValue<typeof chainAnswerWire>;

/** The chain parameters that limit the size of a vote. */
const answerLimitsWire = message("pyralog.cluster.AnswerLimits", {
  /** The maximum size of a part's read results, before encryption. */
  readsBytesMax: uint32(1),
});

const transactionIdWire = message("pyralog.cluster.TransactionId", { id: uint64(1) });

/** One chain height's events for this cluster. Applied once, even if proposed again. */
export const chainHeightWire = message("pyralog.cluster.ChainHeight", {
  height: uint64(1),
  parts: repeated(2, chainPartWire),
  outcomes: repeated(3, chainOutcomeWire),
  answers: repeated(4, chainAnswerWire),
  /** The leader's settings, logged so that members with other settings decide alike. */
  deadlineHeightsMax: uint64(5),
  accountKeysMax: uint32(6),
  /** True if, with this entry, the log has caught up with the chain. */
  isCurrent: bool(7),
  /** Absent in entries of earlier releases. */
  answerLimits: optional(8, answerLimitsWire),
  /** The operator address under which the leader follows the chain. */
  cluster: bytes(9),
  /** Prepared transactions whose outcome was pruned from both the blocks and the chain's state. */
  forgotten: repeated(10, transactionIdWire),
  /** Transactions that this cluster voted for and that were committed in skipped blocks. */
  missed: repeated(11, chainPartWire),
  /** Unreadable parts that the leader has decrypted. They take effect at any height. */
  decrypted: repeated(12, chainPartWire),
});
export type ChainHeight = MessageValue<typeof chainHeightWire>;

/** What a transaction must pay for each key of a grant that it touches. */
const grantPriceWire = message("pyralog.cluster.v1.GrantPrice", {
  /** A shielded address: its owner and its encryption key, 32 bytes each. */
  payee: bytes(1),
  /** In the smallest unit of the chain's coin. */
  amount: string(2),
});
export type GrantPrice = MessageValue<typeof grantPriceWire>;

/** Lets a chain account read, or read and write, the keys under a prefix. */
export const accountGrantWire = message("pyralog.cluster.v1.AccountGrant", {
  /** 20 bytes. */
  account: bytes(1),
  prefix: bytes(2),
  isReadOnly: bool(3),
  price: optional(4, grantPriceWire),
});
export type AccountGrant = MessageValue<typeof accountGrantWire>;

/** Sets or revokes the grant for an account and prefix. */
export const changeGrantWire = message("pyralog.cluster.ChangeGrant", {
  grant: embedded(1, accountGrantWire),
  isRevoked: bool(2),
});
export type ChangeGrant = MessageValue<typeof changeGrantWire>;

/** Tells the cluster to skip blocks that were pruned before it read them. */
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
  /** The first few of the `lockCount` locks. */
  locks: repeated(5, lockedRangeWire),
  lockCount: uint32(6),
});
export type InDoubtTransaction = MessageValue<typeof inDoubtTransactionWire>;

export const inDoubtResponseWire = message("pyralog.cluster.v1.InDoubtResponse", {
  header: optional(1, responseHeaderWire),
  /** The oldest few of the `count` transactions. */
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

/** The response to all three grant requests: the current grants. */
export const grantsResponseWire = message("pyralog.cluster.v1.GrantsResponse", {
  header: optional(1, responseHeaderWire),
  grants: repeated(2, accountGrantWire),
});
