import type { Application } from "@pyralog/chain/abci";
import { fromBigEndian, hexFromBytes } from "@pyralog/chain/base";
import { violation } from "#checkers";
import type { NoteWallet } from "./note-wallet.ts";
import { readPool, readTransfers } from "./read-pool.ts";

/** @throws Violation if the wallets' notes do not sum to the pool, or a note is spent twice. */
export function checkPool(application: Application, wallets: readonly NoteWallet[]): void {
  const pool = readPool(application);
  let held = 0n;
  for (const wallet of wallets) {
    wallet.see(readTransfers(application, wallet.seen));
    held += wallet.balance;
  }
  if (held.toString() !== pool.balance) {
    throw violation("SUPPLY", { notes: held, pool: pool.balance });
  }
  const spent = new Set<string>();
  for (const { index, nullifiers } of readTransfers(application, 0n)) {
    for (const nullifier of nullifiers) {
      const name = hexFromBytes(nullifier);
      if (spent.has(name))
        throw violation("SUPPLY", { index, nullifier: fromBigEndian(nullifier) });
      spent.add(name);
    }
  }
}
