/** The registry's records. Keys are never deleted. */
import { defined } from "@pyralog/chain/base";
import { embedded, message, string, type MessageValue } from "@pyralog/chain/codec";
import type { Store } from "@pyralog/chain/execution";
import { registeredKeyWire, type RegisteredKey } from "#key-wires";
import { countdownWire } from "./countdown.ts";
import { circuitKey, keyKey, pendingKey } from "./state-keys.ts";

/** Exists from the circuit's first key on; `active` is empty after a revocation. */
export const circuitWire = message("pyralog.proofkeys.v1.Circuit", {
  circuit: string(1),
  active: string(2),
});

export const pendingWire = message("pyralog.proofkeys.v1.Pending", {
  circuit: string(1),
  id: string(2),
  countdown: embedded(3, countdownWire),
});
type Pending = MessageValue<typeof pendingWire>;

export function findKey(store: Store, id: string): RegisteredKey | undefined {
  return store.read(keyKey(id), registeredKeyWire);
}

export function writeKey(store: Store, key: RegisteredKey): void {
  store.write(keyKey(key.id), { codec: registeredKeyWire, value: key });
}

/** Whether the circuit has ever had a key. */
export function hasCircuit(store: Store, circuit: string): boolean {
  return store.has(circuitKey(circuit));
}

export function activeKeyId(store: Store, circuit: string): string | undefined {
  const active = store.read(circuitKey(circuit), circuitWire)?.active;
  return active === "" ? undefined : active;
}

export function activeKey(store: Store, circuit: string): RegisteredKey | undefined {
  const id = activeKeyId(store, circuit);
  return id === undefined ? undefined : defined(findKey(store, id), "an active key is registered");
}

export function writeActive(store: Store, value: MessageValue<typeof circuitWire>): void {
  store.write(circuitKey(value.circuit), { codec: circuitWire, value });
}

export function findPending(store: Store, circuit: string): Pending | undefined {
  return store.read(pendingKey(circuit), pendingWire);
}

export function writePending(store: Store, pending: Pending): void {
  store.write(pendingKey(pending.circuit), { codec: pendingWire, value: pending });
}
