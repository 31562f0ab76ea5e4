import { feegrant } from "@pyralog/chain/codec";
import type { Module } from "@pyralog/chain/execution";
import { exportGrants, importGrants } from "../genesis.ts";
import { grantLimits } from "../limits.ts";
import type { GrantServices } from "../parties.ts";
import { pack } from "../terms.ts";
import { allowances, feegrantMessages, parseGrant, useFeeGrant } from "./handler.ts";
import { allowanceToWire, feegrantQueries } from "./queries.ts";

export function createFeegrantModule(services: GrantServices): Module {
  return {
    name: "feegrant",
    messages: feegrantMessages(services),
    queries: feegrantQueries,
    accounts: [],
    invariants: [allowances.invariant()],
    useFeeGrant,
    initGenesis(context, genesis) {
      const { addresses } = context.block;
      importGrants<feegrant.Grant>(context, {
        list: genesis.at("allowances"),
        table: allowances,
        services,
        wire: feegrant.grantWire,
        parse: (wire) => parseGrant(wire, { addresses, services }),
      });
      return [];
    },
    *exportGenesis(context) {
      return {
        allowances: yield* exportGrants(context, {
          table: allowances,
          packed: (listed) => pack(feegrant.grantWire, allowanceToWire(context, listed)),
        }),
      };
    },
    // oxlint-disable-next-line require-yield -- a bounded number of deletions
    *endBlock({ store, block }) {
      allowances.prune(store, { now: block.time, count: grantLimits.prunedPerBlock });
      return [];
    },
  };
}
