/**
 * The registry of verification keys. Each circuit has at most one active and one pending key, set
 * in genesis or by a vote. Modules that verify proofs take their keys from here.
 */
import type { Module } from "@pyralog/chain/execution";
import type { KeyRules } from "./check-key.ts";
import { exportGenesis, initGenesis } from "./genesis.ts";
import { activateKeys, proofKeysMessages } from "./handler.ts";
import { proofKeysInvariants } from "./invariants.ts";
import { proofKeysQueries } from "./queries.ts";

export { advance, countdownWire, secondsLeftOf, startCountdown } from "./countdown.ts";
export { addDevelopmentKey, developmentKeyOf } from "./development-keys.ts";
export { activeKey, activeKeyId, findKey, hasCircuit } from "./registry.ts";

export function createProofKeysModule(rules: KeyRules = { acceptsInfinity: false }): Module {
  return {
    name: "proofkeys",
    messages: proofKeysMessages(rules),
    queries: proofKeysQueries,
    accounts: [],
    invariants: proofKeysInvariants,
    initGenesis(context, genesis) {
      initGenesis(context, { node: genesis, rules });
      return [];
    },
    exportGenesis,
    beginBlock: activateKeys,
  };
}
