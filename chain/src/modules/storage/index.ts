/**
 * Proof of storage: an owner escrows pay and a provider collateral, and periodic audits of random
 * chunks decide who gets them. The chain holds a replica's root, never its data.
 */
import type { Module } from "#execution";
import { exportGenesis, initGenesis } from "./genesis.ts";
import { storageMessages } from "./handler.ts";
import { storageInvariants } from "./invariants.ts";
import { advanceDeals, noteBlockHash, type StorageServices } from "./lifecycle.ts";
import { storageQueries } from "./queries.ts";

export { storageKeys, storagePrefix } from "./cluster-keys.ts";
export { statusName as dealStatusName } from "./lifecycle.ts";
export { storageLimits } from "./limits.ts";
export { urlFault as dealUrlFault } from "./messages.ts";
export { hasEnded as hasDealEnded } from "./records.ts";
export * as storageReplica from "./replica.ts";
export * as storageWires from "./wire.ts";

export function createStorageModule(services: StorageServices): Module {
  return {
    name: "storage",
    messages: storageMessages(services),
    queries: storageQueries,
    accounts: [{ name: "storage", permissions: [] }],
    invariants: storageInvariants(services.coins),
    initGenesis(context, genesis) {
      initGenesis(context, { genesis, services });
      return [];
    },
    exportGenesis,
    *endBlock(context) {
      yield* advanceDeals(context, services);
      return [];
    },
    decided: noteBlockHash,
  };
}
