import { GenesisNode, type ModuleVersions, type Upgrade } from "@pyralog/chain/execution";
import type { GenesisDocument } from "@pyralog/chain/types";
import { createNetwork } from "./compose.ts";

/**
 * What this program could bring to a chain that has only the upgrades named beside its genesis:
 * the names, in the order in which they have to come. Votes may have decided others since.
 */
export function missingUpgrades(
  genesis: GenesisDocument,
  planned: readonly Upgrade[],
): readonly string[] {
  const { versionsFirst, upgradeKeeper, upgrades } = createNetwork();
  const named = upgradeKeeper.versionsFromGenesis(GenesisNode.parse(genesis.appState));
  const has = new Map(named ?? versionsFirst);
  const missing: string[] = [];
  for (const [name, versions] of upgrades) {
    const isPlanned = planned.some((upgrade) => upgrade.name === name);
    if (!isPlanned && !includes(has, versions)) missing.push(name);
    for (const [module, version] of versions) {
      // It may have a later version already.
      has.set(module, Math.max(version, has.get(module) ?? 0));
    }
  }
  return missing;
}

function includes(has: ModuleVersions, versions: ModuleVersions): boolean {
  return [...versions].every(([module, version]) => (has.get(module) ?? 0) >= version);
}
