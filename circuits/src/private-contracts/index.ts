/**
 * Private contracts. An instance is a registered circuit, a commitment to a state, and that state
 * encrypted for its parties. A party's call proves the step to a new commitment and ciphertext. The
 * module holds no coins.
 */
import type { Module } from "@pyralog/chain/execution";
import { exportGenesis, initGenesis } from "./genesis.ts";
import { contractMessages } from "./handler.ts";
import { contractInvariants } from "./invariants.ts";
import { contractQueries } from "./queries.ts";

export function createPrivateContractsModule(): Module {
  return {
    name: "privatecontracts",
    messages: contractMessages,
    queries: contractQueries,
    accounts: [],
    invariants: contractInvariants,
    initGenesis(context, genesis) {
      initGenesis(context, genesis);
      return [];
    },
    exportGenesis,
  };
}
