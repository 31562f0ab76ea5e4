/** Services shared by all blocks with the same module versions. */
import type { Crypto } from "#crypto";
import type { Height, Time } from "#types";
import { Addresses, moduleAddress } from "./module/addresses.ts";
import type { IsIndexed } from "./module/events.ts";
import { gasPriceOf, pricesAsked, type GasPrices } from "./tx/gas-price.ts";
import type { ChainIdentity } from "./module/identity.ts";
import { limits } from "./limits.ts";
import type { BlockFacts } from "./module/context.ts";
import type { Module, QueryMethod, Invariant } from "./module/module.ts";
import { nodeQueries } from "./query/node-queries.ts";
import { Runner } from "./tx/runner.ts";
import { TransactionCache } from "./tx/transaction-cache.ts";
import type { ModuleVersions, Network, Upgrade } from "./module/upgrades.ts";
import type { Verdicts } from "./tx/verdicts.ts";
import type { MessageTypes } from "./module/handler-context.ts";
import type { Keepers } from "./module/keepers.ts";

/** A node's local options, which do not affect the chain's state. */
export interface NodeOptions {
  /** The program's version, which only `info` and the query `/app/version` report. */
  readonly release?: string;
  /** This node's minimum gas prices for its mempool, on top of genesis's; none by default. */
  readonly gasPrices?: GasPrices;
  /** Which event attributes the node's index keeps; all by default. */
  readonly isIndexed?: IsIndexed;
  /** Checks every invariant over the whole state after every block: for tests. */
  readonly invariants?: boolean;
  /** Upgrades that the operators agreed on off-chain. They must match on every node. */
  readonly upgrades?: readonly Upgrade[];
  /** Called when a decided block takes or skips an upgrade, before that block is committed. */
  readonly upgraded?: (upgrade: Upgrade & { readonly isSkipped: boolean }) => void;
}

export interface ExecutionOptions {
  readonly network: Network;
  readonly crypto: Crypto;
  readonly node: NodeOptions;
}

export interface EnvironmentOptions extends ExecutionOptions {
  readonly verdicts: Verdicts;
}

export interface BlockServices {
  readonly runner: Runner;
  readonly keepers: Keepers;
  readonly modules: readonly Module[];
  readonly types: MessageTypes;
  readonly isIndexed: IsIndexed;
  readonly invariants: readonly Invariant[];
  /** Whether whole-state invariants are checked too. */
  readonly areAllChecked: boolean;
}

export class Environment {
  readonly versions: ModuleVersions;
  readonly modules: readonly Module[];
  readonly chain: ChainIdentity;
  readonly addresses: Addresses;
  readonly runner: Runner;
  readonly blocks: BlockServices;
  readonly queries: ReadonlyMap<string, QueryMethod>;
  readonly stores: ReadonlySet<string>;
  readonly transactions: TransactionCache;

  constructor(
    options: EnvironmentOptions,
    at: { readonly chain: ChainIdentity; readonly versions: ModuleVersions },
  ) {
    const { crypto, node, network, verdicts } = options;
    const { chain, versions } = at;
    const composition = network.compose(versions);
    const { modules, keepers } = composition;
    this.versions = versions;
    this.modules = modules;
    this.chain = chain;
    this.addresses = new Addresses(chain.bech32Prefix);
    const chainGasPrice = gasPriceOf({ denom: chain.denom, amount: chain.gasPriceMin });
    const gasPrices = node.gasPrices ?? [];
    const pricesOfPool = pricesAsked(chainGasPrice, gasPrices);
    const queries = [...modules.flatMap((module) => module.queries), ...nodeQueries(pricesOfPool)];
    this.queries = new Map(queries.map((query) => [query.path, query]));
    this.stores = new Set(modules.map(({ name }) => name));
    const messages = new Map(
      modules.flatMap((module) => module.messages).map((type) => [type.typeUrl, type]),
    );
    const types = { addresses: this.addresses, messages };
    this.transactions = new TransactionCache(
      { ...types, crypto, forms: modules.flatMap(({ forms }) => forms?.(chain) ?? []) },
      {
        transactions: limits.transactionsRemembered,
        bytes: limits.transactionBytesRemembered,
      },
    );
    const isIndexed = node.isIndexed ?? everything;
    this.runner = new Runner({
      transactions: this.transactions,
      types,
      isIndexed,
      verdicts,
      ante: {
        accounts: keepers.accounts,
        coins: keepers.coins,
        crypto,
        feeCollector: moduleAddress(composition.feeCollector),
        useFeeGrant: modules.find(({ useFeeGrant }) => useFeeGrant !== undefined)?.useFeeGrant,
        chainGasPrices: [chainGasPrice],
        gasPrices,
        pricesOfPool,
      },
    });
    this.blocks = {
      runner: this.runner,
      keepers,
      modules,
      types,
      isIndexed,
      invariants: modules.flatMap((module) => module.invariants),
      areAllChecked: node.invariants === true,
    };
  }

  facts(height: Height, time: Time): BlockFacts {
    return { chain: this.chain, addresses: this.addresses, height, time };
  }
}

const everything: IsIndexed = () => true;
