/** A decoded transaction and the check that admits it. Each refers to the other. */
import type { AuthParams } from "#codec";
import type { Crypto } from "#crypto";
import type { Address } from "#types";
import type { Coins } from "../module/coins.ts";
import type { BoundMessage, Context } from "../module/context.ts";
import type { Signer } from "./signer.ts";
import type { FormedTransaction, AnteMode } from "./transaction-form.ts";
import type { GasPrices } from "./gas-price.ts";
import type { AccountKeeper, CoinKeeper } from "../module/keepers.ts";
import type { Overlay } from "../state/overlay.ts";

export interface Fee {
  /** What is paid: without coins of zero, which may have been signed too. */
  readonly coins: Coins;
  readonly gasLimit: bigint;
  readonly payer: Address;
  readonly granterText: string;
}

/**
 * What a block needs of it. Thousands wait at a time, each for seconds, and the garbage collector
 * moves and marks all that hangs on them: what is asked for once is read from the bytes again.
 */
export interface Transaction {
  readonly bytes: Uint8Array;
  readonly signatures: readonly Uint8Array[];
  readonly messages: readonly BoundMessage[];
  readonly memo: string;
  readonly timeoutHeight: bigint;
  readonly fee: Fee;
  /** Whose signatures it needs: the messages' signers in order, then the fee payer. */
  readonly signers: readonly Address[];
  readonly signerInfos: readonly Signer[];
  readonly extensionOptions: number;
  /** In place of the account's ante chain, where the transaction brings its own. */
  readonly admission: Admission | undefined;
  /** Where it is no `TxRaw`. */
  readonly formed: FormedTransaction | undefined;
  /** Options or unknown fields that amino JSON cannot show to its signer. */
  readonly isBeyondAmino: boolean;
}

export interface AnteServices {
  readonly accounts: AccountKeeper;
  readonly coins: CoinKeeper;
  readonly crypto: Crypto;
  readonly feeCollector: Address;
  /** The chain's price, for every block. */
  readonly chainGasPrices: GasPrices;
  /** This node's own prices, for its pool only. */
  readonly gasPrices: GasPrices;
  /** What follows from both: a fee that a simulated transaction does not name yet. */
  readonly pricesOfPool: GasPrices;
}

/** The sequence that an account's next transaction must have. */
export type SequenceNext = (address: Address) => bigint;

export interface AnteRun {
  readonly transaction: Transaction;
  readonly context: Context;
  readonly mode: AnteMode;
  readonly services: AnteServices;
  /** What the context's store writes to. */
  readonly overlay: Overlay;
  /** The most gas that one transaction may ask for in this block. */
  readonly gasMax: bigint;
  /** The most gas of a whole block. */
  readonly blockGasMax: bigint;
  /** As they stood before the block: a change takes effect with the next one. */
  readonly params: AuthParams;
  /** For who simulates: counting those that wait in the pool. */
  readonly sequenceNext: SequenceNext | undefined;
}

/**
 * Lets a transaction in, having it pay for the place that it takes. Its writes stay when the
 * messages fail. @throws TxError; the caller takes the writes back.
 */
export type Admission = (run: AnteRun) => void;
