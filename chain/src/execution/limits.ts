import { assert } from "#base";

/** Work is bounded by counts, never by catching an overflow, so that all machines agree. */
export const limits = {
  /** The limit in a block. The mempool's `max_tx_bytes` is smaller. */
  txBytesMax: 1_048_576,
  /** Nested messages count too. */
  messagesMax: 1000,
  /** How many `MsgExec` may enclose a message. */
  nestingMax: 3,
  signersMax: 64,
  /** The protobuf nesting depth of the transaction and of each of its parts. */
  depthMax: 12,
  /** Repeated-field entries in the transaction, and separately in each message and key. */
  itemsMax: 16_384,
  /** The nesting depth of multisig keys. Seven single keys never need more than six levels. */
  multisigDepthMax: 6,
  /** `depthMax` for the signer infos: two levels per nested multisig key, plus four. */
  signersDepthMax: 16,
  /** The total number of keys inside one multisig key, at any depth. */
  multisigKeysDecoded: 64,
  coinsMax: 64,
  /** The size of the decoded-transaction cache, larger than a full mempool. */
  transactionsRemembered: 8192,
  /** Counts encoded bytes; decoded transactions take up to thirty times as much. */
  transactionBytesRemembered: 16 * 1024 * 1024,
  /** Memory that a decoded transaction may keep alive beside its own bytes. */
  bytesAroundTxMax: 4096,
  /** The size of the public key cache. Each key and its curve point take about 400 bytes. */
  signersRemembered: 8192,
  /** Unmodified keys that the check-state caches until the next block. */
  poolReadsRemembered: 65_536,
  /** How far ahead of its account's sequence a pending transaction may be. */
  earlySequencesMax: 16n,
  /** CPU units of a block: a second meter, for transactions whose gas does not bound their time. */
  blockCpuMax: 12_500_000n,
  /** The gas that takes the same share of a default block as one CPU unit. */
  gasPerCpu: 80n,
  /** CPU units that a proposer may spend on transactions that it then leaves out or runs again. */
  proposalCpuSpare: 6_250_000n,
  /** After this many heights the oldest ranked transaction goes first, whatever its fee. */
  rankedWaitHeights: 4n,
  /** The size of the read cache on the latest state. */
  stateKeysRemembered: 65_536,
  /** Executed proposals kept until a decision, one per round. The oldest is evicted. */
  blocksExecutedAhead: 3,
  /** Cached proof results, valid and invalid each: more than fit in one block. */
  verdictsRemembered: 65_536,
  /** Refused transactions with a proof in a mined block; later ones with a proof are dropped. */
  minedProofsRefusedMax: 16,
  /** Items processed between two yields to the event loop. */
  txsPerTurn: 16,
  queryItemsPerTurn: 256,
  /** The length of a transaction search query, as in the RPC. */
  searchBytesMax: 512,
  /** Transaction bytes per response. Each is encoded twice, without yielding the event loop. */
  answerTxBytesMax: 8 * 1024 * 1024,
  pageDefault: 100,
  pageMax: 1000,
  /** 2^63 − 1, as in the SDK. */
  gasWantedMax: 2n ** 63n - 1n,
} as const;

assert(limits.multisigKeysDecoded >= 7, "as many keys are decoded as the genesis limit allows");
assert(
  limits.signersDepthMax === 4 + 2 * limits.multisigDepthMax,
  "who can be an account's key can sign for it",
);
assert(limits.pageDefault <= limits.pageMax, "the default page is a page");
