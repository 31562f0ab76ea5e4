/**
 * The chain as the witness of clusters' history logs. It accepts a head only with a consistency
 * proof from the last one, or with a break that the operator declares in public. It never sees a
 * prefix, a key or a value.
 */
import type { ClusterKeeper, Module } from "#execution";
import { exportGenesis, initGenesis } from "./genesis.ts";
import { anchorMessages } from "./handler.ts";
import { anchorQueries } from "./queries.ts";

export { anchorLimits } from "./limits.ts";
export { reasonFault as breakReasonFault } from "./messages.ts";
export { isDeclaredLost, lostHead, sizeKeptOf } from "./records.ts";
export * as anchorWires from "./wire.ts";

export function createAnchorsModule(clusters: ClusterKeeper): Module {
  return {
    name: "anchors",
    messages: anchorMessages(clusters),
    queries: anchorQueries,
    accounts: [],
    invariants: [],
    initGenesis(context, genesis) {
      initGenesis(context, genesis);
      return [];
    },
    exportGenesis,
  };
}
