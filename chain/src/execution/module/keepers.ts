/**
 * What the ante chain and the modules need of one another, as interfaces: `chain/modules` and
 * `governance` implement them, `node/app` binds them, and nobody imports a sibling.
 */
import type { AuthParams } from "#codec";
import type { StateReader } from "#merkle";
import type { Address, ConsensusParams } from "#types";
import type { AccountKey } from "../tx/account-key.ts";
import type { Coin, Coins } from "./coins.ts";
import type { GenesisNode } from "../genesis/genesis-node.ts";
import type { ChainIdentity } from "./identity.ts";
import type { Context } from "./context.ts";
import type { ModuleAccountDefinition } from "./module.ts";
import type { Store } from "../state/store.ts";

export interface Account {
  readonly address: Address;
  readonly number: bigint;
  readonly sequence: bigint;
  readonly publicKey: AccountKey | undefined;
  /** What makes it a module's account: nobody holds its key. */
  readonly module: { readonly name: string; readonly permissions: readonly string[] } | undefined;
}

export interface AccountKeeper {
  params(store: Store): AuthParams;
  get(store: Store, address: Address): Account | undefined;
  put(store: Store, account: Account): void;
  /** Makes the account with the next number where there is none. */
  ensure(store: Store, address: Address): void;
  /** Makes the account the module's own, whoever sent coins there before. */
  claim(store: Store, owner: ModuleAccountDefinition): void;
}

export interface Payment {
  readonly from: Address;
  readonly to: Address;
  readonly coins: Coins;
}

export interface CoinKeeper {
  /** Moves coins to an account that there is, past all send rules. @throws TxError */
  pay(context: Context, payment: Payment): void;
  /** As `pay`; the account to receive them comes into being where there was none. */
  transfer(context: Context, payment: Payment): void;
  /** New coins for the account of a module that may mint; the supply grows with them. */
  mint(context: Context, minted: { readonly module: string; readonly coins: Coins }): void;
  /** Coins out of the account of a module that may burn. @throws TxError */
  burn(context: Context, burnt: { readonly module: string; readonly coins: Coins }): void;
  balance(store: Store, holding: { readonly address: Address; readonly denom: string }): bigint;
  /** Sets a balance and leaves the supply as it is: only for state that is never committed. */
  overrideBalance(store: Store, holding: { readonly address: Address; readonly coin: Coin }): void;
  /** All that an account holds. */
  balances(store: Store, address: Address): Coins;
  supply(store: Store, denom: string): bigint;
}

export interface IdentityKeeper {
  /** @throws GenesisError */
  fromGenesis(genesis: GenesisNode, chainId: string): ChainIdentity;
  /** Nothing before genesis. */
  read(state: StateReader): ChainIdentity | undefined;
}

export interface ConsensusKeeper {
  params(store: Store): ConsensusParams;
  /** For how many nanoseconds evidence of a fault is accepted. */
  setEvidenceAge(store: Store, nanoseconds: bigint): void;
}

/** A cluster as the registry knows it, for whoever asks something of it. */
interface RegisteredCluster {
  /** Whether the network lets it take part now. */
  readonly isAdmitted: boolean;
  /** `admitted`, `suspended`, … */
  readonly status: string;
  /** The account that answers for it; empty where there is none. */
  readonly agent: string;
}

export interface ClusterKeeper {
  /** By the operator of its validator; nothing where nobody has registered it. */
  find(store: Store, operator: Address): RegisteredCluster | undefined;
}

export interface Keepers {
  readonly accounts: AccountKeeper;
  readonly coins: CoinKeeper;
  readonly consensus: ConsensusKeeper;
}
