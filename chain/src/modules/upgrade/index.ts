/**
 * upgrade: which modules this chain has, each in which version, and the height at which that is to
 * change. It follows x/upgrade of Cosmos SDK 0.50. What an upgrade brings is said by `node/app`.
 */
import type { Module } from "#execution";
import { exportGenesis, initGenesis } from "./genesis.ts";
import { upgradeMessages } from "./handler.ts";
import { upgradeQueries } from "./queries.ts";

export { upgradeKeeper } from "./plan.ts";
export * as upgradeWires from "./wire.ts";

export function createUpgradeModule(version: number): Module {
  return {
    name: "upgrade",
    messages: upgradeMessages(version),
    queries: upgradeQueries,
    accounts: [],
    invariants: [],
    /** Where an upgrade brings the module, the upgrade writes the versions. */
    initGenesis(context, genesis) {
      if (!genesis.isAbsent) initGenesis(context, genesis);
      return [];
    },
    exportGenesis,
  };
}
