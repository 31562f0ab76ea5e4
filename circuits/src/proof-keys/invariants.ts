import type { Invariant } from "@pyralog/chain/execution";
import { circuitWire, findKey } from "./registry.ts";
import { circuitsPrefix } from "./state-keys.ts";

export const proofKeysInvariants: readonly Invariant[] = [
  {
    name: "proofkeys: active keys",
    scope: "whole",
    check({ store, block }) {
      for (const [, value] of store.scan({ prefix: circuitsPrefix })) {
        const { circuit, active } = circuitWire.decode(value);
        if (active === "") continue;
        const found = findKey(store, active);
        const isUsable = found?.key.circuit === circuit && !found.revoked;
        if (!isUsable || (found.development && !block.chain.dev)) {
          return `${circuit} cannot use the key ${active}`;
        }
      }
      return undefined;
    },
  },
];
