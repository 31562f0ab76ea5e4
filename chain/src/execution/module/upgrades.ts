/**
 * How a chain comes by further modules: at one height, on which all its nodes agree, each in the
 * version that the upgrade names. Before that height they do not exist, so old blocks give their
 * old results. What a chain has is read from its state, never from the program.
 */
import type { StateReader } from "#merkle";
import type { Height } from "#types";
import type { GenesisNode } from "../genesis/genesis-node.ts";
import type { IdentityKeeper, Keepers } from "./keepers.ts";
import type { Store } from "../state/store.ts";
import type { Module } from "./module.ts";

/** The modules that a chain has, by name, each in which version. */
export type ModuleVersions = ReadonlyMap<string, number>;

export interface Upgrade {
  readonly name: string;
  readonly height: Height;
}

/** What the application is made of at one height, whoever runs it: the same on every node. */
export interface Composition {
  /** In the order in which genesis runs. */
  readonly modules: readonly Module[];
  readonly keepers: Keepers;
  /** The module account that fees go to. */
  readonly feeCollector: string;
  /** Executes the `genutil` section of genesis, after all modules have read theirs. */
  readonly runGenTxs?: Module["initGenesis"];
}

/** What a program can run, whichever chain it meets. */
export interface Network {
  /** What this program knows: an earlier version of each is known too. */
  readonly versionsNewest: ModuleVersions;
  /** What chains have whose genesis and state name no versions. */
  readonly versionsFirst: ModuleVersions;
  /** What chains have after an upgrade of that name. */
  readonly upgrades: ReadonlyMap<string, ModuleVersions>;
  readonly identity: IdentityKeeper;
  readonly upgradeKeeper: UpgradeKeeper;
  /** The versions are none that this program does not know. */
  compose(versions: ModuleVersions): Composition;
}

export interface UpgradeKeeper {
  /** Nothing where genesis names none. @throws GenesisError */
  versionsFromGenesis(genesis: GenesisNode): ModuleVersions | undefined;
  /** Nothing where the state names none. */
  versions(state: StateReader): ModuleVersions | undefined;
  writeVersions(store: Store, versions: ModuleVersions): void;
  /** What a vote decided. */
  planned(state: StateReader): Upgrade | undefined;
  /** Takes the plan out of the state and remembers when it was carried out. */
  complete(store: Store, upgrade: Upgrade): void;
}

/** The chain goes on with a program that this one is not. */
export class UpgradeMissing extends Error {
  override readonly name = "UpgradeMissing";

  constructor(what: string) {
    super(`${what}, which this version does not know: install the one that brings it`);
  }
}

/** An upgrade that the chain has in part or as a whole takes no module back to an older version. */
export function versionsAfter(before: ModuleVersions, brought: ModuleVersions): ModuleVersions {
  const newer = [...brought].filter(([name, version]) => version > (before.get(name) ?? 0));
  return new Map([...before, ...newer]);
}

/** A module that the chain has in a version which this program does not know, if there is one. */
export function unknownModule(network: Network, versions: ModuleVersions): string | undefined {
  for (const [name, version] of versions) {
    if (version > (network.versionsNewest.get(name) ?? 0)) return name;
  }
  return undefined;
}
