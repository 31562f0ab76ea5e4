/**
 * The module `totals`: a public list of what each account has committed to. It verifies no proof
 * and holds no coins; readers check a total's proof against it (docs/internals/totals.md).
 */
import type { Module } from "@pyralog/chain/execution";
import { exportGenesis, initGenesis } from "./genesis.ts";
import { commitMessage } from "./handler.ts";
import { totalsQueries } from "./queries.ts";

export function createTotalsModule(): Module {
  return {
    name: "totals",
    messages: [commitMessage],
    queries: totalsQueries,
    accounts: [],
    invariants: [],
    initGenesis(context, genesis) {
      initGenesis(context, genesis);
      return [];
    },
    exportGenesis,
  };
}
