/** The pool's accounting: stores transfers, spent nullifiers, and outputs awaiting the tree. */
import { bigEndian, defined } from "@pyralog/chain/base";
import { message, string, uint64 } from "@pyralog/chain/codec";
import { TxError, type Context, type Store } from "@pyralog/chain/execution";
import { shieldedWires, treeDepth } from "#notes";
import type { JoinSplitParts } from "./messages.ts";
import { shieldedRefusals } from "./refusals.ts";
import { anchorKey, accountingKey, nullifierKey, reserverOf, transferKey } from "./state-keys.ts";

const accountingWire = message("pyralog.shielded.v1.Books", {
  entered: string(1),
  left: string(2),
  transfers: uint64(3),
  reservations: uint64(4),
});

export interface Accounting {
  /** The totals ever deposited and withdrawn. Fees count as withdrawn. */
  readonly entered: bigint;
  readonly left: bigint;
  /** How many transfers there are: the next one's index. */
  readonly transfers: bigint;
  /** How many more transfers wait for an outcome. The tree keeps room for them. */
  readonly reservations: bigint;
}

export type StoredTransfer = shieldedWires.StoredTransfer;

/** Each has two leaves, and the tree keeps its last one free. */
const transfersMax = 2n ** BigInt(treeDepth - 1) - 1n;

export function readAccounting(store: Store): Accounting {
  const accounting = defined(
    store.read(accountingKey, accountingWire),
    "genesis opens the pool's books",
  );
  return { ...accounting, entered: BigInt(accounting.entered), left: BigInt(accounting.left) };
}

export function writeAccounting(store: Store, { entered, left, ...counts }: Accounting): void {
  const value = { entered: entered.toString(), left: left.toString(), ...counts };
  store.write(accountingKey, { codec: accountingWire, value });
}

/** @throws TxError `ANCHOR_UNKNOWN`, `NULLIFIER_SPENT`, `NULLIFIER_RESERVED` */
export function checkSpendable(
  { store }: Context,
  { parts, version }: { readonly parts: JoinSplitParts; readonly version: number },
): void {
  const { anchor, nullifiers } = parts;
  if (!store.has(anchorKey(anchor))) throw new TxError(shieldedRefusals.ANCHOR_UNKNOWN);
  const taken = nullifiers.find((nullifier) => store.has(nullifierKey(nullifier)));
  if (taken === undefined) return;
  // The read costs gas, which is part of the results of old blocks.
  const value = version >= 3 ? store.get(nullifierKey(taken)) : undefined;
  const id = value === undefined ? undefined : reserverOf(value);
  if (id === undefined) throw new TxError(shieldedRefusals.NULLIFIER_SPENT);
  const detail = `until cross-cluster transaction ${id} commits or aborts`;
  throw new TxError(shieldedRefusals.NULLIFIER_RESERVED, detail);
}

/** @throws TxError `POOL_FULL` */
export function checkRoom({ transfers, reservations }: Accounting): void {
  if (transfers + reservations >= transfersMax) throw new TxError(shieldedRefusals.POOL_FULL);
}

/** Stores a transfer. The caller moves its coins. @throws TxError `POOL_FULL` */
export function record(
  { store, block, events }: Context,
  moved: {
    readonly parts: Pick<JoinSplitParts, "nullifiers" | "outputs">;
    readonly entered: bigint;
    readonly left: bigint;
  },
): void {
  const accounting = readAccounting(store);
  const index = accounting.transfers;
  checkRoom(accounting);
  const { nullifiers, outputs } = moved.parts;
  writeTransfer(store, { index, height: block.height, nullifiers, outputs });
  writeAccounting(store, {
    ...accounting,
    entered: accounting.entered + moved.entered,
    left: accounting.left + moved.left,
    transfers: index + 1n,
  });
  if (!events.isSilent) events.emit("shielded_transfer", { index: index.toString() });
}

export function writeTransfer(store: Store, transfer: StoredTransfer): void {
  const { index, nullifiers } = transfer;
  for (const nullifier of nullifiers) store.set(nullifierKey(nullifier), bigEndian(index, 8));
  store.write(transferKey(index), { codec: shieldedWires.storedTransferWire, value: transfer });
}

export function readTransfer(store: Store, index: bigint): StoredTransfer {
  const transfer = store.read(transferKey(index), shieldedWires.storedTransferWire);
  return defined(transfer, "transfers are kept for ever");
}
