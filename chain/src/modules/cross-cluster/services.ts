/** What the module needs of others. */
import {
  moduleAddress,
  type AccountKeeper,
  type ClusterKeeper,
  type CoinKeeper,
  type Store,
} from "#execution";
import type { Address } from "#types";

export interface AcrossServices {
  readonly accounts: Pick<AccountKeeper, "params">;
  readonly coins: CoinKeeper;
  readonly clusters: ClusterKeeper;
  /** Accounts of modules, which nobody pays and which never submit anything. */
  readonly isBlocked: (address: Address) => boolean;
  /** Whether the denomination may be sent. */
  readonly isSendEnabled: (store: Store, denom: string) => boolean;
}

/** With the version of the module that runs. */
export interface VersionedServices extends AcrossServices {
  readonly version: number;
}

/** Holds the coins of all transactions that wait. */
export const acrossAccount: Address = moduleAddress("across");
