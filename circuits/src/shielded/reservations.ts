/**
 * Payments in cross-cluster transactions. Until the outcome, a payment's nullifiers are in the
 * nullifier set, so nothing else spends its notes, and its outputs are not in the tree, so nobody
 * spends those. No coins enter or leave the pool.
 */
import { defined, equalBytes } from "@pyralog/chain/base";
import { byteStrings, message, repeated, uint64, type MessageValue } from "@pyralog/chain/codec";
import type { Store } from "@pyralog/chain/execution";
import type { PoolKeeper } from "@pyralog/chain/modules";
import { shieldedWires } from "#notes";
import {
  checkRoom,
  checkSpendable,
  readAccounting,
  record,
  writeAccounting,
} from "./accounting.ts";
import { claimOf } from "./claim.ts";
import { parseParts } from "./messages.ts";
import { readParams } from "./params.ts";
import { keyReaderOf } from "./proof-key.ts";
import { nullifierKey, reservationKey, reservationsPrefix } from "./state-keys.ts";

export const reservationWire = message("pyralog.shielded.v1.Reservation", {
  id: uint64(1),
  nullifiers: byteStrings(2),
  outputs: repeated(3, shieldedWires.outputWire),
});
type Reservation = MessageValue<typeof reservationWire>;

/** Returns undefined for a version of the pool without reservations. */
export function poolKeeperOf(version: number): PoolKeeper | undefined {
  if (version < 3) return undefined;
  const readKey = keyReaderOf(version);
  return {
    check: (payment) => void parseParts(payment),
    proofOf(context, { payment: parts, sender, binding }) {
      checkSpendable(context, { parts, version });
      context.gas.consume(Number(readParams(context.store).gas), "proof");
      return claimOf(context, { readKey, parts, sender, binding, enters: 0n, leaves: 0n, fee: 0n });
    },
    reserve(context, { id, payment }) {
      // Another message of the same transaction may have taken the notes.
      checkSpendable(context, { parts: payment, version });
      checkRoom(readAccounting(context.store));
      addReservation(context.store, {
        id,
        nullifiers: payment.nullifiers,
        outputs: payment.outputs,
      });
    },
    settle(context, { id, isCommitted }) {
      const parts = removeReservation(context.store, id);
      if (isCommitted) record(context, { parts, entered: 0n, left: 0n });
    },
  };
}

export function addReservation(store: Store, reservation: Reservation): void {
  const key = reservationKey(reservation.id);
  store.write(key, { codec: reservationWire, value: reservation });
  for (const nullifier of reservation.nullifiers) store.set(nullifierKey(nullifier), key);
  count(store, 1n);
}

function removeReservation(store: Store, id: bigint): Reservation {
  const key = reservationKey(id);
  const reservation = defined(store.read(key, reservationWire), "a pending payment is reserved");
  store.delete(key);
  for (const nullifier of reservation.nullifiers) store.delete(nullifierKey(nullifier));
  count(store, -1n);
  return reservation;
}

function count(store: Store, by: bigint): void {
  const accounting = readAccounting(store);
  writeAccounting(store, { ...accounting, reservations: accounting.reservations + by });
}

/** Describes how the reservations differ from those that the transactions `ids` need. */
export function faultOfReservations(store: Store, ids: readonly bigint[]): string | undefined {
  const lacking = new Set(ids);
  for (const [key, value] of store.scan({ prefix: reservationsPrefix })) {
    const { id, nullifiers } = reservationWire.decode(value);
    if (!lacking.delete(id)) return `transaction ${id} is not pending with a shielded payment`;
    const isHeld = nullifiers.every((nullifier) =>
      equalBytes(store.get(nullifierKey(nullifier)) ?? new Uint8Array(0), key),
    );
    if (!isHeld) return `a note of transaction ${id} is not reserved for it`;
  }
  const [first] = lacking;
  if (first !== undefined) return `transaction ${first} has no reservation`;
  const { reservations } = readAccounting(store);
  return reservations === BigInt(ids.length)
    ? undefined
    : `${ids.length} reservations, and ${reservations} are counted`;
}
