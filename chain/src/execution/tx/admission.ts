import type { AuthParams } from "#codec";
import type { Crypto } from "#crypto";
import type { Address } from "#types";
import type { Coins } from "../module/coins.ts";
import type { BoundMessage, Context } from "../module/context.ts";
import type { Signer } from "./signer.ts";
import type { FormedTransaction, AnteMode } from "./transaction-form.ts";
import type { GasPrices } from "./gas-price.ts";
import type { AccountKeeper, CoinKeeper } from "../module/keepers.ts";
import type { Module } from "../module/module.ts";
import type { Overlay } from "../state/overlay.ts";

export interface Fee {
  /** The fee without zero coins, which the signed form may include. */
  readonly coins: Coins;
  readonly gasLimit: bigint;
  readonly payer: Address;
  readonly granterText: string;
}

/**
 * A decoded transaction. Thousands are pending at once and burden the garbage collector, so fields
 * needed only once are decoded from `bytes` again instead of kept.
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
  /** Replaces the ante handler, if the transaction has its own admission check. */
  readonly admission: Admission | undefined;
  /** Set for a transaction in a module's own format rather than `TxRaw`. */
  readonly formed: FormedTransaction | undefined;
  /** Whether it has extension options or unknown fields, which amino JSON cannot represent. */
  readonly isBeyondAmino: boolean;
}

export interface AnteServices {
  readonly accounts: AccountKeeper;
  readonly coins: CoinKeeper;
  readonly crypto: Crypto;
  readonly feeCollector: Address;
  /** Undefined on a chain without fee grants. */
  readonly useFeeGrant: Module["useFeeGrant"];
  /** The chain's minimum price, enforced in blocks. */
  readonly chainGasPrices: GasPrices;
  /** This node's own prices, for its pool only. */
  readonly gasPrices: GasPrices;
  /** The chain's and the node's prices combined, to estimate a simulated transaction's fee. */
  readonly pricesOfPool: GasPrices;
}

/** The sequence that an account's next transaction must have. */
export type SequenceNext = (address: Address) => bigint;

export interface AnteRun {
  readonly transaction: Transaction;
  readonly context: Context;
  readonly mode: AnteMode;
  readonly services: AnteServices;
  readonly overlay: Overlay;
  /** The most gas that one transaction may ask for in this block. */
  readonly gasMax: bigint;
  /** The most gas of a whole block. */
  readonly blockGasMax: bigint;
  /** The parameters before the block: a change takes effect in the next one. */
  readonly params: AuthParams;
  /** For simulations: the next sequence, counting pending transactions. */
  readonly sequenceNext: SequenceNext | undefined;
}

/**
 * Admits a transaction and charges its fee. These writes persist even if the messages fail.
 * @throws TxError; the caller then rolls the writes back.
 */
export type Admission = (run: AnteRun) => void;
