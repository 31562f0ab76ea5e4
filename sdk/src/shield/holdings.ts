import { unspentIn, worthOf, type KnownNote } from "./scan.ts";
import type { Synced } from "./sync.ts";

/** A key's unspent notes, of which pending cross-cluster transactions may have reserved some. */
export interface Holdings {
  readonly notes: readonly KnownNote[];
  /** The worth of `notes`, which can be spent now. */
  readonly free: bigint;
  /** The worth of the reserved notes, including the change that a commit returns. */
  readonly reserved: bigint;
  /** The transactions that have reserved them. */
  readonly ids: readonly bigint[];
}

export function holdingsOf({ scan, reserved }: Synced): Holdings {
  const unspent = unspentIn(scan.notes);
  const notes = unspent.filter(({ nullifier }) => !reserved.has(nullifier));
  const ids = new Set(unspent.flatMap(({ nullifier }) => reserved.get(nullifier) ?? []));
  const free = worthOf(notes);
  return { notes, free, reserved: worthOf(unspent) - free, ids: [...ids] };
}
