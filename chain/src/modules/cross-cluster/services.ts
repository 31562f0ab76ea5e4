import type { OwedProof } from "#abci";
import {
  moduleAddress,
  type AccountKeeper,
  type ClusterKeeper,
  type CoinKeeper,
  type Context,
  type Store,
} from "#execution";
import type { Address } from "#types";
import type { ShieldedPayment } from "./wire.ts";

/** The shielded pool's side of a payment that waits for a transaction's outcome. */
export interface PoolKeeper {
  /** The stateless checks. @throws TxError */
  check(payment: ShieldedPayment): void;
  /** Checks that the notes are free, and charges for the proof that it returns. @throws TxError */
  proofOf(
    context: Context,
    claim: {
      readonly payment: ShieldedPayment;
      readonly sender: Address;
      readonly binding: Uint8Array;
    },
  ): OwedProof;
  /** Reserves the notes, and room for the outputs, so that `settle` cannot fail. @throws TxError */
  reserve(context: Context, of: { readonly id: bigint; readonly payment: ShieldedPayment }): void;
  /** Spends the notes and adds the outputs, or frees the notes. */
  settle(context: Context, outcome: { readonly id: bigint; readonly isCommitted: boolean }): void;
}

export interface AcrossServices {
  readonly accounts: Pick<AccountKeeper, "params">;
  readonly coins: CoinKeeper;
  readonly clusters: ClusterKeeper;
  /** Whether the address is a module account, which can neither submit nor be paid. */
  readonly isBlocked: (address: Address) => boolean;
  /** Whether the denomination may be sent. */
  readonly isSendEnabled: (store: Store, denom: string) => boolean;
}

export interface VersionedServices extends AcrossServices {
  readonly version: number;
  /** Absent on a chain without shielded payments across clusters. */
  readonly pool?: PoolKeeper | undefined;
}

/** The escrow account for all pending transactions. */
export const acrossAccount: Address = moduleAddress("across");
