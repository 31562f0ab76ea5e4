/**
 * The shielded pool module. It sees only nullifiers, commitments, deposits and withdrawals. Proofs,
 * verified outside execution, show that they balance.
 */
import type { Module } from "@pyralog/chain/execution";
import { exportGenesis, initGenesis } from "./genesis.ts";
import { shieldedMessages, type ShieldedServices } from "./handler.ts";
import { shieldedInvariants } from "./invariants.ts";
import { reservationsQuery, shieldedQueries } from "./queries.ts";
import { keyReaderOf, moveKeyToRegistry } from "./proof-key.ts";
import { growTree } from "./tree.ts";

export type { ShieldedServices } from "./handler.ts";
export { poolKeeperOf } from "./reservations.ts";

/**
 * Version 1 keeps the hash of a built-in key; version 2 takes its key from the registry. Version 3
 * reserves notes for cross-cluster transactions.
 */
export function createShieldedModule(services: ShieldedServices, version = 3): Module {
  const { coins } = services;
  const readKey = keyReaderOf(version);
  return {
    name: "shielded",
    messages: shieldedMessages(services, version),
    queries: [...shieldedQueries(readKey), ...(version >= 3 ? [reservationsQuery] : [])],
    accounts: [{ name: "shielded", permissions: [] }],
    invariants: shieldedInvariants(services),
    initGenesis(context, genesis) {
      initGenesis(context, { genesis, services, version });
      return [];
    },
    exportGenesis: (context) => exportGenesis(context, { coins, readKey }),
    migrate({ store }, from) {
      if (from < 2) moveKeyToRegistry(store);
    },
    *endBlock(context) {
      yield* growTree(context);
      return [];
    },
  };
}
