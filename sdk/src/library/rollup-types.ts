/** The rollup's types of `pyralog-network/client`. Amounts are in apyr. */
import type { Sending } from "#tx";
import type { Commitment, CommitRequest, ProveRequest, RecordProof } from "./commitment-types.ts";

export interface RollupOptions {
  /** The one rollup to use. Defaults to the newest; `balances`, `withdraw` and `exit` to all. */
  readonly id?: number;
  /** The sequencer's RPC URL. Defaults to the node's. */
  readonly sequencer?: string;
  /** The fee of each operation. Defaults to the sequencer's, if that is at most 0.01 PYR. */
  readonly fee?: bigint;
  /** How long a call waits until it is final. Defaults to 1,800. */
  readonly timeoutSeconds?: number;
  /** Keeps a copy of the account tree, which can be rebuilt. Defaults to `~/.cache/pyralog`. */
  readonly cacheDirectory?: string;
  /** As in a payment; for deposits and other transactions on the chain. */
  readonly gasPrice?: string;
  /** Receives progress and warnings. */
  readonly say?: (line: string) => void;
}

export interface RollupWait extends Pick<Sending, "confirm"> {
  /** With `false`, the call returns once its request is accepted, which is not final. */
  readonly wait?: boolean;
}

/** The hash is of the transaction for a deposit, and of the signed operation otherwise. */
export type RollupReceipt = { readonly hash: string; readonly fee: bigint } & (
  | { readonly status: "accepted" }
  | { readonly status: "final"; readonly batch: number; readonly height: number }
);

/** Only `final` comes from the chain. The others are the sequencer's claims. */
export type RollupOperation =
  | { readonly status: "unknown" | "accepted" | "proved" }
  | { readonly status: "dropped"; readonly reason: string }
  | { readonly status: "final"; readonly batch: number; readonly height: number };

export interface RollupStatus {
  readonly id: number;
  readonly proofSystem: "groth16" | "stark";
  readonly frozen: boolean;
  /** The queue has missed its deadline, so that anybody can freeze the rollup. */
  readonly overdue: boolean;
  readonly root: string;
  readonly batches: number;
  readonly accounts: number;
  /** Deposits and forced exits that wait for a batch. */
  readonly queue: number;
  readonly sequencer: {
    readonly url: string;
    /** `unavailable`, `idle`, `preparing`, `proving` or `submitting`. */
    readonly activity: string;
    /** Empty unless it is unavailable or blocked. */
    readonly problem: string;
    readonly operationFee: bigint;
    readonly poolSize: number;
  };
}

/** After `NOT_FINAL` a payment may still be made: check `operation(error.facts.hash)` first. */
export interface RollupAccount {
  /** The final balance in the newest rollup, from chain data. */
  balance(): Promise<bigint>;
  /** The same, followed by each older rollup in which the account has coins. */
  balances(): Promise<
    readonly {
      readonly id: number;
      readonly frozen: boolean;
      readonly balance: bigint;
      readonly queued: bigint;
    }[]
  >;
  /** The most that `deposit` can take from the public account, and leave the fees. */
  maxDeposit(): Promise<bigint>;
  /** The most that `pay` or `withdraw` can take from the newest rollup, and leave the fees. */
  maxPayment(): Promise<bigint>;
  deposit(amount: bigint, options?: RollupWait): Promise<RollupReceipt>;
  /** Pays any address but a contract's inside the rollup; it needs no rollup account yet. */
  pay(
    payment: { readonly to: string; readonly amount: bigint },
    options?: RollupWait,
  ): Promise<RollupReceipt>;
  /** Pays this account's public address, from the newest open rollup that holds the amount. */
  withdraw(amount: bigint, options?: RollupWait): Promise<RollupReceipt>;
  /** Publishes the Merkle root of a cluster's records under a prefix, read at one revision. */
  commit(
    request: CommitRequest,
    options?: Pick<RollupWait, "wait">,
  ): Promise<RollupReceipt & Commitment>;
  /** Proves a record that this account has committed to. It does not contact the cluster. */
  prove(request: ProveRequest): Promise<RecordProof>;
  /** The status of a payment or withdrawal. */
  operation(hash: string): Promise<RollupOperation>;
  status(): Promise<RollupStatus>;
  /** Takes everything out of all rollups, without a sequencer. After `waiting`, call it again. */
  exit(
    options?: Pick<RollupWait, "wait">,
  ): Promise<{ readonly status: "final" | "waiting"; readonly paid: bigint }>;
  /** Restores the account tree from chain data alone, and checks its root. */
  rebuild(): Promise<RollupStatus>;
}
