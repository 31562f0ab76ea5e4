import type { Id, Sending } from "#actions";
import type { Contracts } from "#contracts";
import type { FinalityOptions, FinalityProof } from "#finality";
import type { Governance } from "#governance";
import type { Anchors } from "#anchors";
import type { Grants } from "#grants";
import type { HistoryOptions, HistoryPage } from "#history";
import type { Staking } from "#staking";
import type { ShieldedHistory, ShieldedNote, ShieldedPayment } from "#shield";
import type { PublishedTotal, VerifiedTotal, VerifyTotalOptions } from "#totals";
import type { Account, Receipt } from "#tx";
import type { Bounties, PrivateContracts } from "./circuit-types.ts";
import type { RecordProof, VerifiedRecord } from "./commitment-types.ts";
import type { RollupAccount, RollupOptions } from "./rollup-types.ts";
import type { Storage } from "./storage-types.ts";

export type { Receipt };
export type { Id, Sending };
export type {
  Governance,
  ParameterModule,
  ParametersMessage,
  Proposal,
  ProposalRequest,
  Tally,
  Vote,
  VoteOption,
  VoteWeights,
  VotingRules,
} from "#governance";
export type { HistoryEntry, HistoryOptions, HistoryPage, Movement, MovementKind } from "#history";
export type { StakeRequest, Stakes, Staking, StakingTerms, Validator } from "#staking";
export type { Anchor, AnchoredLog, Anchors, HistoryBreak, VerifiedChange } from "#anchors";
export type { Allowance, AllowanceTerms, Grant, Grants, GrantTerms } from "#grants";
export type { ShieldedHistory, ShieldedNote, ShieldedPayment };
export type { PublishedTotal, VerifiedTotal, VerifyTotalOptions };
export type * from "./circuit-types.ts";
export type { FinalityOptions, FinalityProof };
export type * from "./storage-types.ts";
export type {
  Abi,
  ContractEvent,
  ContractReceipt,
  Contracts,
  ContractValue,
  Decoded,
  FunctionCall,
  Token,
} from "#contracts";
export type * from "./commitment-types.ts";
export type * from "./rollup-types.ts";

export interface ConnectOptions {
  /**
   * Proves `chainId`, `balance` and `verifyTotal`; a failed proof is `PROOF_FAILED`. Every other
   * method then fails with `NOT_PROVABLE`: send through a second client.
   */
  readonly verify?: {
    /** `HEIGHT:HASH` of a recent block that you trust. */
    readonly trust: string;
    /** URLs of other nodes that must confirm each header. */
    readonly witnesses?: readonly string[];
    /** How long a block is trusted; `168h` unless given. */
    readonly trustPeriod?: string;
  };
}

export interface Payment extends Sending {
  /** `pyr1…` or `0x…` */
  readonly to: string;
  /** In apyr, as `parseAmount("1.5pyr")` gives it. */
  readonly amount: bigint;
}

/** An atomic transaction across several clusters. */
export interface AcrossRequest {
  /** The signer: `pyr1…` or `0x…` */
  readonly sender: string;
  readonly parts: readonly {
    /** The cluster's name or operator address. */
    readonly cluster: string;
    /** As `if /order/7 = open put /order/7 paid`. */
    readonly steps: string;
  }[];
  /** Paid if every cluster agrees; in apyr. */
  readonly payments?: readonly { readonly to: string; readonly amount: bigint }[];
  /** How many blocks the clusters have to agree; 100 unless given. */
  readonly heights?: number;
}

/** For CosmJS, whose registry needs `acrossTypes` for it. */
export interface AcrossMessage {
  readonly typeUrl: string;
  readonly value: object;
}

/**
 * Every failure is an `Error` with a `code`. After `NOT_FINAL` a payment may still be made: call
 * `wait(error.facts.hash)` before you pay again. After any other code it was not made.
 */
export interface Client {
  readonly chainId: string;
  /** An account's balance, in apyr. */
  balance(address: string): Promise<bigint>;
  /** Signs, sends, and waits for the block. The fee follows from the node's gas estimate. */
  pay(payment: Payment): Promise<Receipt>;
  /** The most that the account can pay, and still pay the fee. */
  maxPayment(payment: Omit<Payment, "amount">): Promise<bigint>;
  /** A page of what an account signed, paid and received, the newest first. */
  history(address: string, options?: HistoryOptions): Promise<HistoryPage>;
  /** The whole history, a row for each movement of coins, safe to open in a spreadsheet. */
  historyCsv(address: string): Promise<string>;
  staking(): Promise<Staking>;
  governance(): Promise<Governance>;
  storage(): Promise<Storage>;
  /** Fetches and verifies a certificate that more than 2/3 of stake signed a header. */
  finality(options?: FinalityOptions): Promise<FinalityProof>;
  contracts(): Promise<Contracts>;
  bounties(): Promise<Bounties>;
  privateContracts(): Promise<PrivateContracts>;
  /** Waits until a block holds the transaction, for a minute at most. */
  wait(hash: string): Promise<Receipt>;
  /** Builds a cross-cluster message, encrypted to its clusters, for CosmJS to sign. */
  across(request: AcrossRequest): Promise<AcrossMessage>;
  /**
   * Signs and sends a cross-cluster transaction, and waits for its outcome. An abort is an outcome,
   * not an error. After `NOT_FINAL`, call `waitAcross(error.facts.hash)`.
   */
  sendAcross(request: AcrossTransaction): Promise<AcrossOutcome>;
  /** Waits for the outcome of the cross-cluster transaction with this hash. */
  waitAcross(hash: string): Promise<AcrossOutcome>;
  /** Anchored history logs, and proofs of their changes. */
  anchors(): Promise<Anchors>;
  /** Permissions and fee allowances between accounts. */
  grants(): Promise<Grants>;
  /** The balances of any address in the rollups, from chain data. It needs no key. */
  rollupBalances(address: string, options?: RollupOptions): ReturnType<RollupAccount["balances"]>;
  /** Opens the account in the rollup, the same one that `pyralog rollup` uses. */
  rollup(account: Account, options?: RollupOptions): Promise<RollupAccount>;
  /** Checks a record's proof against the chain alone. A false one is `RECORD_PROOF_FALSE`. */
  verifyRecord(proof: RecordProof): Promise<VerifiedRecord>;
  /** Checks the file of a total's proof against the chain alone. A false one is `TOTAL_FALSE`. */
  verifyTotal(proof: Uint8Array, options?: VerifyTotalOptions): Promise<VerifiedTotal>;
  /** What an account has committed to for totals, the oldest first. */
  totalCommitments(address: string): Promise<readonly PublishedTotal[]>;
  /** Opens an account's notes in the shielded pool: the same that `pyralog shield` sees. */
  shielded(account: Account, options?: ShieldedOptions): Promise<ShieldedAccount>;
  /** Reads notes by a viewing key, `pyrview1…`. */
  viewShielded(viewingKey: string, options?: ShieldedOptions): Promise<ShieldedView>;
  /** The payment that a receipt shows. Count each `number` once. A false one is `RECEIPT_FALSE`. */
  verifyReceipt(receipt: string): Promise<ShieldedPayment>;
}

export interface AcrossTransaction extends Omit<AcrossRequest, "sender">, Sending {}

/** The receipt is the submission's; the decision comes in a later block. */
export interface AcrossOutcome extends Receipt {
  /** The number that `pyralog data outcome` takes. */
  readonly id: bigint;
  readonly outcome: "committed" | "aborted";
  /** The clusters that voted to abort. Empty after a commit, and after a timeout without any. */
  readonly refusals: readonly { readonly cluster: string; readonly reason: string }[];
}

/** A cross-cluster transaction with a payment from the shielded pool. Its steps may `get`. */
export interface ShieldedPurchase
  extends Pick<AcrossRequest, "parts" | "heights">, Pick<Sending, "confirm"> {
  /** `pyrshield1…` */
  readonly to: string;
  readonly amount: bigint;
  /** The one cluster that learns `to` and `amount`; by default that of the first part. */
  readonly paidCluster?: string;
}

export interface PurchaseOutcome extends AcrossOutcome {
  /** What `get` steps found. A missing key has no entry; a binary value begins with `base64:`. */
  readonly reads: readonly {
    readonly cluster: string;
    readonly key: string;
    readonly value: string;
  }[];
}

export interface ShieldedOptions {
  /**
   * Keeps an encrypted scan of the pool, which can be rebuilt; also the proving key, if the user's
   * cache cannot be written. A wallet's home may be shared. Defaults to `~/.cache/pyralog`.
   */
  readonly cacheDirectory?: string;
  /** A file or URL of the chain's proving key, tried before the URL that the chain names. */
  readonly provingKey?: string;
  /** As in a payment. */
  readonly gasPrice?: string;
  /** In a page: the URL of what `pyralog prover export` wrote; `/proving/` by default. */
  readonly provingFiles?: string;
  /** The public account for deposits and cross-cluster transactions, such as Keplr's. */
  readonly payer?: Account;
  /** Gets each stage of long work in words; `done` goes from 0 to 1 where it is known. */
  readonly onProgress?: (progress: { readonly stage: string; readonly done: number }) => void;
}

/** What a viewing key allows. */
export interface ShieldedView {
  /** The sum of the notes that can be spent. */
  balance(): Promise<bigint>;
  /** The sum of the notes that wait for the outcome of a cross-cluster transaction. */
  reserved(): Promise<bigint>;
  /** Notes, payments to others, and withdrawals. */
  history(): Promise<ShieldedHistory>;
  /** A text that shows anybody the payment of this number, and nothing else. */
  receipt(number: number): Promise<string>;
}

/** Amounts are in apyr. Calls on one object run one after the other, so no note is spent twice. */
export interface ShieldedAccount extends ShieldedView {
  /** `pyrshield1…`: where others pay privately. */
  readonly address: string;
  /** Whoever has it sees all of the account's private payments for ever, and can spend nothing. */
  viewingKey(): string;
  /** The most that `pay` or `withdraw` can send, after the fees. */
  maxPayment(): Promise<bigint>;
  /** The most that `deposit` can take from the public account, and leave the fee. */
  maxDeposit(): Promise<bigint>;
  /**
   * Runs a cross-cluster transaction that pays privately if it commits. The public account is its
   * sender, and pays its fee. After `NOT_FINAL`, call `waitAcross(error.facts.hash)`.
   */
  sendAcross(purchase: ShieldedPurchase): Promise<PurchaseOutcome>;
  /** Waits for the outcome of such a transaction, and decrypts what it read. */
  waitAcross(hash: string): Promise<PurchaseOutcome>;
  /** Moves coins of the public account into the pool. The account and the amount are public. */
  deposit(amount: bigint, options?: Pick<Payment, "confirm">): Promise<Receipt>;
  /** Pays a shielded address. Only the fee is public, and only the receiver can read the memo. */
  pay(payment: Pick<Payment, "to" | "amount" | "memo" | "confirm">): Promise<Receipt>;
  /** Pays a public address from the pool. Everything but the payer is public. */
  withdraw(payment: Pick<Payment, "to" | "amount" | "memo" | "confirm">): Promise<Receipt>;
}
