/**
 * membership: the registry of clusters, and whose power counts. An open network takes whoever has
 * stake; in the other kind votes admit, and everywhere they suspend and expel.
 */
import type { Module } from "@pyralog/chain/execution";
import type { StakingKeeper } from "../staking/index.ts";
import { indexAgents } from "./agents.ts";
import { exportGenesis, initGenesis } from "./genesis.ts";
import { membershipMessages } from "./handler.ts";
import { membershipQueries } from "./queries.ts";

export * as membershipKeys from "./state-keys.ts";
export * as membershipWires from "./wire.ts";
export { admitFounder } from "./genesis.ts";
export { clusterKeeper, isAdmitted } from "./registry.ts";

/** Clusters have agents from version 2 on, and cannot name one another's from version 3 on. */
export function createMembershipModule(staking: StakingKeeper, version = 3): Module {
  return {
    name: "membership",
    messages: membershipMessages(version),
    queries: membershipQueries,
    accounts: [],
    invariants: [],
    initGenesis(context, genesis) {
      initGenesis(context, { genesis, staking });
      if (version >= 3) indexAgents(context);
      return [];
    },
    exportGenesis,
    migrate(context) {
      if (version >= 3) indexAgents(context);
    },
  };
}
