/**
 * Cross-cluster transactions. The chain coordinates a two-phase commit: it escrows payments, stores
 * the encrypted parts, counts the clusters' votes and decides. Only its sender and its cluster can
 * read a part.
 */
import type { Module } from "#execution";
import { endDue } from "./decide.ts";
import { exportGenesis, initGenesis } from "./genesis.ts";
import { acrossMessages } from "./handler.ts";
import { acrossInvariants } from "./invariants.ts";
import { migrateParams } from "./params.ts";
import { acrossQueries } from "./queries.ts";
import type { VersionedServices } from "./services.ts";

export { bindingOf } from "./binding.ts";
export { readHeightEvents, type HeightEvents } from "./height-events.ts";
export { idsPayingShielded } from "./records.ts";
export { openPart, openReads, sealPart, sealReads } from "./sealed.ts";
export type { AcrossServices, PoolKeeper } from "./services.ts";
export * as acrossWires from "./wire.ts";

/**
 * From version 2 on, an agent is refunded the fee that it paid instead of a fixed amount. Version 3
 * takes shielded payments, if it is given the pool.
 */
export function createAcrossModule(
  { pool, ...keepers }: Omit<VersionedServices, "version">,
  version = 3,
): Module {
  const services = { ...keepers, version, pool: version >= 3 ? pool : undefined };
  return {
    name: "across",
    messages: acrossMessages(services),
    queries: acrossQueries(services),
    accounts: [{ name: "across", permissions: [] }],
    invariants: acrossInvariants(services.coins),
    initGenesis(context, genesis) {
      initGenesis(context, { genesis, version, hasPool: services.pool !== undefined });
      return [];
    },
    exportGenesis,
    migrate({ store }, from) {
      if (from < 2) migrateParams(store);
    },
    *endBlock(context) {
      yield* endDue(context, services);
      return [];
    },
  };
}
