/**
 * Transactions in another form than `TxRaw`, told apart by their first byte. A module brings a
 * form: how it is read, what lets it in, how it runs. Pool, proposal and block treat all alike.
 */
import type { FeeBid } from "#abci";
import type { Work } from "#base";
import type { Address } from "#types";
import type { Coins } from "../module/coins.ts";
import type { GasPrices } from "./gas-price.ts";
import type { Context } from "../module/context.ts";
import type { Overlay } from "../state/overlay.ts";

export interface TransactionForm {
  /** Whether such a transaction can begin so. `TxRaw` begins with 0x0a. */
  readonly begins: (firstByte: number) => boolean;
  /** Reads it, and checks what no state can change. @throws TxError */
  readonly decode: (bytes: Uint8Array) => FormedTransaction;
}

/** `simulate` needs neither signature nor fee, and still pays the gas of both checks. */
export type AnteMode = "check" | "recheck" | "deliver" | "simulate";

/** What decides whether it is let in, beside the state. */
export interface FormTerms {
  /** What the context's store writes to. */
  readonly overlay: Overlay;
  readonly mode: AnteMode;
  /** The most gas of a whole block: all that bounds one that counts its own. */
  readonly blockGasMax: bigint;
  /** The chain's for a block; for the pool, what this node asks for beyond it. */
  readonly gasPrices: GasPrices;
}

/** Where a transaction of another form runs: it counts its gas by itself. */
export interface FormGround {
  readonly context: Context;
  /** What the context's store writes to. */
  readonly overlay: Overlay;
  /** The CPU units that the block has for it. The run may stop beyond them; it is then undone. */
  readonly cpuMax: bigint;
}

export interface FormOutcome {
  readonly data: Uint8Array;
  readonly gasUsed: bigint;
  /** More than the ground's `cpuMax` if it does not fit: then it needs at least this much. */
  readonly cpuUsed: bigint;
  /** Nothing on success. Then the events stay all the same: they tell what happened. */
  readonly failure:
    | { readonly codespace: string; readonly code: number; readonly log: string }
    | undefined;
}

export interface FormedTransaction {
  readonly sender: Address;
  readonly sequence: bigint;
  /** In the chain's gas, as the fee is. */
  readonly gasLimit: bigint;
  readonly fee: Coins;
  /** By which it can replace a waiting one with its sequence. */
  readonly bid: FeeBid;
  /** The balance that its sender must have. */
  readonly cost: bigint;
  /** The most CPU units that it can use: at this limit it fails and pays. */
  readonly cpuMax: bigint;
  /** Takes the whole fee and uses the sequence up: that stays, whatever becomes of the run. */
  readonly admit: (context: Context, terms: FormTerms) => void;
  /** What it throws takes back all that it did. @yields while it waits */
  readonly execute: (ground: FormGround) => Work<FormOutcome>;
}
