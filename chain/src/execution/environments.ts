/**
 * What blocks, checks and queries run in follows from the state below them: the modules that it
 * has, and the upgrade that the next height may bring.
 */
import type { StateReader } from "#merkle";
import type { Height } from "#types";
import { Environment, type EnvironmentOptions } from "./environment.ts";
import type { ChainIdentity } from "./module/identity.ts";
import { Overlay } from "./state/overlay.ts";
import {
  unknownModule,
  UpgradeMissing,
  versionsAfter,
  type ModuleVersions,
  type Upgrade,
} from "./module/upgrades.ts";

/** What the next block runs in. */
export interface Next {
  readonly environment: Environment;
  /** What it does first. */
  readonly upgrade?: Upgrade & { readonly from: ModuleVersions };
}

/** A chain has few upgrades, and at any time nodes ask about two. */
const kept = 4;

export class Environments {
  readonly #options: EnvironmentOptions;
  readonly #known = new Map<string, Environment>();

  constructor(options: EnvironmentOptions) {
    this.#options = options;
  }

  /** Nothing before genesis. */
  at(below: StateReader): Environment | undefined {
    const { network } = this.#options;
    // It tells a state that cannot be read from one that says nothing.
    const state = new Overlay(below);
    const chain = network.identity.read(state);
    if (chain === undefined) return undefined;
    return this.with(chain, network.upgradeKeeper.versions(state) ?? network.versionsFirst);
  }

  /** @throws UpgradeMissing where this program cannot run that block. */
  next(below: StateReader, block: { readonly now: Environment; readonly height: Height }): Next {
    const { network, node } = this.#options;
    const { now, height } = block;
    const voted = network.upgradeKeeper.planned(below);
    const upgrade = [...(node.upgrades ?? []), ...(voted === undefined ? [] : [voted])].find(
      (one) => one.height === height,
    );
    if (upgrade === undefined) return { environment: now };
    const brought = network.upgrades.get(upgrade.name);
    if (brought === undefined) {
      throw new UpgradeMissing(`height ${height} brings the upgrade "${upgrade.name}"`);
    }
    const versions = versionsAfter(now.versions, brought);
    const environment = this.with(now.chain, versions);
    return { environment, upgrade: { ...upgrade, from: now.versions } };
  }

  /** @throws UpgradeMissing where a later program wrote the state. */
  with(chain: ChainIdentity, versions: ModuleVersions): Environment {
    const name = [...versions].join(" ");
    const known = this.#known.get(name);
    if (known !== undefined) return known;
    const unknown = unknownModule(this.#options.network, versions);
    if (unknown !== undefined) throw new UpgradeMissing(`the chain has a module "${unknown}"`);
    const environment = new Environment(this.#options, { chain, versions });
    this.#known.set(name, environment);
    for (const oldest of this.#known.keys()) {
      if (this.#known.size <= kept) break;
      this.#known.delete(oldest);
    }
    return environment;
  }
}
