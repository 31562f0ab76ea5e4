import type { Invariant } from "@pyralog/chain/execution";
import { requireCircuit } from "#compute";
import { fieldCountOf, instanceWire } from "#private-wires";
import { instancesPrefix, partyKey } from "./state-keys.ts";

export const contractInvariants: readonly Invariant[] = [
  {
    name: "privatecontracts: instances",
    scope: "whole",
    check({ store, block }) {
      for (const [, value] of store.scan({ prefix: instancesPrefix })) {
        const { id, circuitId, parties, state } = instanceWire.decode(value);
        const fields = fieldCountOf(requireCircuit(store, circuitId).circuit);
        if (fields !== state.ciphertext.length - 1)
          return `instance ${id} does not fit its circuit`;
        const keys = parties.map((party) => partyKey(block.addresses.require(party, "party"), id));
        if (!keys.every((key) => store.has(key))) return `instance ${id} is not indexed by party`;
      }
      return undefined;
    },
  },
];
