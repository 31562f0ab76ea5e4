import { assert } from "#base";

/**
 * What a transaction may hold, by number: nothing is bounded by catching (ARCHITECTURE.md, "The
 * same bytes on every machine").
 */
export const limits = {
  /** The pool's `max_tx_bytes` is smaller; this bounds what a block may carry. */
  txBytesMax: 1_048_576,
  messagesMax: 1000,
  signersMax: 64,
  /** Messages within messages, of the transaction itself and of each of its parts. */
  depthMax: 12,
  /** Entries of lists in the transaction, and again in each message and key inside it. */
  itemsMax: 16_384,
  /** Multi-signature keys within one another: seven single keys cannot need more than six. */
  multisigDepthMax: 6,
  /** As `depthMax`, for what names the signers: two messages for each of those keys, and four. */
  signersDepthMax: 16,
  /** In one account's key, at whatever depth. */
  multisigKeysDecoded: 64,
  coinsMax: 64,
  /** Decoded transactions, each with its verdicts, that are kept: more than a full pool. */
  transactionsRemembered: 8192,
  /** What they take decoded is up to thirty times as much. */
  transactionBytesRemembered: 16 * 1024 * 1024,
  /** Memory that a decoded transaction may keep alive beside its own bytes. */
  bytesAroundTxMax: 4096,
  /** Signers whose public key is at hand, and the point that it stands for: some 400 bytes each. */
  signersRemembered: 8192,
  /** Keys that the pool's state remembers beside those that it changed, until the next block. */
  poolReadsRemembered: 65_536,
  /** How far ahead of its account's sequence a transaction may wait for its turn. */
  earlySequencesMax: 16n,
  /** CPU units of a block: a second meter, for transactions whose gas does not bound their time. */
  blockCpuMax: 12_500_000n,
  /** So much gas is the same share of a default block as one CPU unit. */
  gasPerCpu: 80n,
  /** CPU units that a proposer may spend on transactions that it then leaves out or runs again. */
  proposalCpuSpare: 6_250_000n,
  /** After so many heights the oldest ranked transaction goes first, whatever it pays. */
  rankedWaitHeights: 4n,
  /** Keys of the latest state that are at hand: whoever names more must not fill the memory. */
  stateKeysRemembered: 65_536,
  /** Blocks executed ahead of a decision: one a round, the oldest goes. */
  blocksExecutedAhead: 3,
  /** Verdicts on proofs, of either kind: more than one block has room for. */
  verdictsRemembered: 65_536,
  /** Refused transactions with a proof in a mined block; later ones with a proof are dropped. */
  minedProofsRefusedMax: 16,
  /** Between two pauses of a work. */
  txsPerTurn: 16,
  queryItemsPerTurn: 256,
  /** Of a search for transactions, as at the RPC. */
  searchBytesMax: 512,
  /** Transactions of one answer: written in one turn of the event loop, and twice each. */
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
