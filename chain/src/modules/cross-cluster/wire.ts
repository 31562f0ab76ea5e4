/** pyralog.across.v1: atomic transactions across clusters. */
import {
  bool,
  bytes,
  byteStrings,
  coinWire,
  createUpdateParamsWire,
  embedded,
  emptyResponseWire,
  enumerationOf,
  etcd,
  int64,
  message,
  optional,
  pageRequestWire,
  pageResponseWire,
  repeated,
  string,
  uint32,
  uint64,
  type MessageValue,
} from "#codec";

const name = (type: string): string => `pyralog.across.v1.${type}`;

/** One cluster's operations, encrypted to it. Only the cluster and the size are public. */
export const partWire = message(name("Part"), {
  /** The operator of the cluster's validator. */
  cluster: string(1),
  sealed: bytes(2),
});

/** Lets the paid cluster decrypt the one output of the shielded payment that is meant for it. */
const disclosureWire = message(name("Disclosure"), {
  /** The shielded address: its owner and its encryption key, 32 bytes each. */
  payee: bytes(1),
  ephemeralSecret: bytes(2),
});
export type Disclosure = MessageValue<typeof disclosureWire>;

/** A part's plaintext. `sealPart` binds it to the chain, the sender and the cluster. */
export const partPlainWire = message(name("PartPlain"), {
  txn: embedded(1, etcd.txnRequestWire),
  /** The X25519 key to encrypt read results to; empty if they are not wanted. */
  replyKey: bytes(2),
  disclosure: optional(3, disclosureWire),
});
export type PartPlain = MessageValue<typeof partPlainWire>;

/** Coins that are paid if the transaction commits. */
export const paymentWire = message(name("Payment"), {
  to: string(1),
  amount: repeated(2, coinWire),
});
export type PaymentMessage = MessageValue<typeof paymentWire>;

const submitFields = {
  sender: string(1),
  parts: repeated(2, partWire),
  payments: repeated(3, paymentWire),
  /** The last height at which it may be decided. */
  deadline: int64(4),
};

export const submitWire = message(name("MsgSubmit"), submitFields);
export type MsgSubmit = MessageValue<typeof submitWire>;

const shieldedOutputWire = message(name("ShieldedOutput"), {
  commitment: bytes(1),
  ciphertext: bytes(2),
});

/** A transfer within the shielded pool, without a fee, that is made if the transaction commits. */
const shieldedPaymentWire = message(name("ShieldedPayment"), {
  anchor: bytes(1),
  nullifiers: byteStrings(2),
  outputs: repeated(3, shieldedOutputWire),
  proof: bytes(4),
});
export type ShieldedPayment = MessageValue<typeof shieldedPaymentWire>;

/** A message of its own, because one with a proof is admitted by other rules. */
export const submitShieldedWire = message(name("MsgSubmitShielded"), {
  ...submitFields,
  shieldedPayment: embedded(5, shieldedPaymentWire),
});
export type MsgSubmitShielded = MessageValue<typeof submitShieldedWire>;

export const submitShieldedResponseWire = message(name("MsgSubmitShieldedResponse"), {
  id: uint64(1),
});

export const submitResponseWire = message(name("MsgSubmitResponse"), { id: uint64(1) });

export const answerWire = message(name("Answer"), {
  id: uint64(1),
  isYes: bool(2),
  /** A short code for why the cluster votes to abort. */
  reason: string(3),
  /** An etcd TxnResponse, sealed by `sealReads` for the part's reply key; empty without one. */
  sealedReads: bytes(4),
});
export type AnswerMessage = MessageValue<typeof answerWire>;

export const answersWire = message(name("MsgAnswer"), {
  /** The cluster's registered agent. */
  agent: string(1),
  operator: string(2),
  answers: repeated(3, answerWire),
});
export type MsgAnswer = MessageValue<typeof answersWire>;

export const answersResponseWire = emptyResponseWire(name("MsgAnswerResponse"));

export const paramsWire = message(name("Params"), {
  /** Clusters in one transaction. */
  partsMax: uint32(1),
  /** The size of one encrypted part. */
  partBytesMax: uint32(2),
  /** The size of one cluster's read results. */
  readsBytesMax: uint32(3),
  paymentsMax: uint32(4),
  /** Pending transactions, in total and per sender. */
  waitingMax: uint32(5),
  waitingOfSenderMax: uint32(6),
  /** How many heights ahead a deadline may lie. */
  deadlineHeightsMax: int64(7),
  /** The most gas that is refunded for an answer without values, at the chain's price. */
  answerGas: uint64(8),
  /** How many heights after its deadline a transaction is pruned. */
  keptHeights: int64(9),
});
export type Params = MessageValue<typeof paramsWire>;

export const updateParamsWire = createUpdateParamsWire(paramsWire);

export const answerState = { none: 0, yes: 1, no: 2 } as const;

export const outcome = { waiting: 0, committed: 1, aborted: 2 } as const;
const outcomeField = enumerationOf(name("Outcome"), outcome);

/** One cluster's side of a transaction. */
export const participantWire = message(name("Participant"), {
  operator: string(1),
  answer: enumerationOf(name("AnswerState"), answerState)(2),
  reason: string(3),
  sealedReads: bytes(4),
  /** The encrypted part, kept until the outcome. */
  sealed: bytes(5),
});
export type Participant = MessageValue<typeof participantWire>;

export const transactionWire = message(name("Transaction"), {
  id: uint64(1),
  sender: string(2),
  clusters: repeated(3, participantWire),
  payments: repeated(4, paymentWire),
  deadline: int64(5),
  submittedHeight: int64(6),
  decidedHeight: int64(7),
  outcome: outcomeField(8),
  /** The deposit held for each outstanding vote. */
  answerFee: repeated(9, coinWire),
  hasShieldedPayment: bool(10),
});
export type TransactionMessage = MessageValue<typeof transactionWire>;

export const queryWires = {
  Params: {
    request: message(name("QueryParamsRequest"), {}),
    response: message(name("QueryParamsResponse"), {
      params: embedded(1, paramsWire),
      /** The current deposit for each cluster's vote. */
      answerFee: repeated(2, coinWire),
    }),
  },
  Transaction: {
    request: message(name("QueryTransactionRequest"), { id: uint64(1) }),
    response: message(name("QueryTransactionResponse"), {
      transaction: embedded(1, transactionWire),
    }),
  },
  Transactions: {
    request: message(name("QueryTransactionsRequest"), {
      /** Filters by outcome; pending by default. */
      outcome: outcomeField(1),
      pagination: optional(2, pageRequestWire),
    }),
    response: message(name("QueryTransactionsResponse"), {
      transactions: repeated(1, transactionWire),
      pagination: optional(2, pageResponseWire),
    }),
  },
};
