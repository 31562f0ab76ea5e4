import { authz } from "@pyralog/chain/codec";
import type { Module } from "@pyralog/chain/execution";
import { exportGrants, importGrants } from "../genesis.ts";
import { grantLimits } from "../limits.ts";
import type { GrantServices } from "../parties.ts";
import { pack } from "../terms.ts";
import { authzMessages, grants, parseGrant } from "./handler.ts";
import { authzQueries, grantToWire } from "./queries.ts";

export function createAuthzModule(services: GrantServices): Module {
  return {
    name: "authz",
    messages: authzMessages(services),
    queries: authzQueries,
    accounts: [],
    invariants: [grants.invariant()],
    initGenesis(context, genesis) {
      const { addresses } = context.block;
      importGrants<authz.GrantAuthorization>(context, {
        list: genesis.at("authorization"),
        table: grants,
        services,
        wire: authz.grantAuthorizationWire,
        parse: (wire) => parseGrant(wire, { addresses, services }),
      });
      return [];
    },
    *exportGenesis(context) {
      const authorization = yield* exportGrants(context, {
        table: grants,
        packed: (listed) => pack(authz.grantAuthorizationWire, grantToWire(context, listed)),
      });
      return { authorization };
    },
    // oxlint-disable-next-line require-yield -- a bounded number of deletions
    *beginBlock({ store, block }) {
      grants.prune(store, { now: block.time, count: grantLimits.prunedPerBlock });
    },
  };
}
