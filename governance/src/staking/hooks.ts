/** What other modules hear of stake, in time to keep their own books. */
import type { CoinKeeper, Context, Store } from "@pyralog/chain/execution";
import type { Address } from "@pyralog/chain/types";
import type { Delegating } from "./state-keys.ts";

export interface ValidatorNames {
  readonly operator: Address;
  /** Of its consensus key. */
  readonly consensusAddress: Address;
}

export interface StakingHooks {
  validatorCreated?(context: Context, names: ValidatorNames): void;
  validatorRemoved?(context: Context, names: ValidatorNames): void;
  /** From the next height but one on its vote counts. */
  validatorBonded?(context: Context, names: ValidatorNames): void;
  /** Before the shares change; `isNew` where there were none. */
  delegationChanging?(context: Context, change: Delegating & { readonly isNew: boolean }): void;
  /** After they changed; not where none are left. */
  delegationChanged?(context: Context, pair: Delegating): void;
  /** Before a validator's stake shrinks by a fraction, in units of 10^-18. */
  validatorSlashing?(
    context: Context,
    slash: { readonly operator: Address; readonly fraction: bigint },
  ): void;
}

export interface StakingServices {
  readonly coins: CoinKeeper;
  readonly hooks: readonly StakingHooks[];
  /** Whether the network lets this validator's power count. */
  readonly isAdmitted: (store: Store, operator: Address) => boolean;
  /** Throws a TxError if this operator may not create a validator. */
  readonly requireEntry?: (context: Context, operator: Address) => void;
}

/** One piece of work on stake. */
export interface StakingRun {
  readonly context: Context;
  readonly services: StakingServices;
}
