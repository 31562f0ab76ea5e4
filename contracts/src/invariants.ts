/** What every block leaves true of contracts. */
import { equalBytes } from "@pyralog/chain/base";
import { keccak256 } from "@pyralog/chain/crypto";
import type { AccountKeeper, Invariant } from "@pyralog/chain/execution";
import { createAddress } from "@pyralog/chain/types";
import { readCodeMark } from "./state/code.ts";
import { codePrefix, slotPrefix } from "./state-keys.ts";

/** Whoever asks for hash or length of a code reads them beside it. */
const marked: Invariant = {
  name: "evm: each code has its hash",
  scope: "changes",
  check(view) {
    for (const { key, after } of view.changes(codePrefix)) {
      const mark = readCodeMark(view.store, createAddress(key.slice(codePrefix.length)));
      const isRight =
        after === undefined
          ? mark === undefined
          : mark?.size === after.size && equalBytes(mark.hash, keccak256(after.bytes));
      if (!isRight) return "a code was changed without its mark";
    }
    return undefined;
  },
};

/** A contract that comes into being finds nothing stored: this is why. */
function owned(accounts: AccountKeeper): Invariant {
  return {
    name: "evm: whoever stores something has a sequence",
    scope: "whole",
    check({ store }) {
      const owners = new Set<string>();
      for (const [key] of store.scan({ prefix: slotPrefix })) {
        const owner = key.slice(slotPrefix.length, slotPrefix.length + 20);
        const text = owner.join();
        if (owners.has(text)) continue;
        owners.add(text);
        const account = accounts.get(store, createAddress(owner));
        if ((account?.sequence ?? 0n) === 0n)
          return "an account without a sequence stores something";
      }
      return undefined;
    },
  };
}

export function contractInvariants(accounts: AccountKeeper): readonly Invariant[] {
  return [marked, owned(accounts)];
}
