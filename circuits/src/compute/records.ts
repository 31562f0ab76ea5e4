/** The module's records. Circuits and requests are numbered from 1, and never deleted. */
import { defined, fromBigEndian } from "@pyralog/chain/base";
import { message, string, uint64, type MessageValue } from "@pyralog/chain/codec";
import { moduleAddress, type CoinKeeper, type Store } from "@pyralog/chain/execution";
import type { Address } from "@pyralog/chain/types";
import { paramsWire, partWire, requestWire, type Part, type Request } from "#compute-wires";
import * as keys from "./state-keys.ts";

export interface ComputeServices {
  readonly coins: CoinKeeper;
  /** The module whose account takes the registration fees. */
  readonly feeCollector: string;
  readonly isSendEnabled: (store: Store, denom: string) => boolean;
}

export const escrowAccount: Address = moduleAddress("compute");

const totalsWire = message("pyralog.compute.v1.Totals", {
  circuits: uint64(1),
  requests: uint64(2),
  escrow: string(3),
});
type Totals = MessageValue<typeof totalsWire>;

export function readTotals(store: Store): Totals {
  return store.read(keys.totalsKey, totalsWire) ?? { circuits: 0n, requests: 0n, escrow: "0" };
}

export function changeTotals(store: Store, change: Partial<Totals>): void {
  store.write(keys.totalsKey, { codec: totalsWire, value: { ...readTotals(store), ...change } });
}

export function readRegisterFee(store: Store): bigint {
  return BigInt(defined(store.read(keys.paramsKey, paramsWire), "genesis sets it").registerFee);
}

export function writeRegisterFee(store: Store, fee: bigint): void {
  store.write(keys.paramsKey, { codec: paramsWire, value: { registerFee: String(fee) } });
}

export function findRequest(store: Store, id: bigint): Request | undefined {
  return store.read(keys.requestKey(id), requestWire);
}

/** The request that a value under `openPrefix` names. */
export function openRequestAt(store: Store, value: Uint8Array): Request {
  return defined(findRequest(store, fromBigEndian(value)), "an open request is stored");
}

/** Keeps the totals and the index of open requests in step. */
export function writeRequest(store: Store, request: Request): void {
  const before = findRequest(store, request.id);
  const totals = readTotals(store);
  const escrow = BigInt(totals.escrow) + BigInt(request.escrow) - BigInt(before?.escrow ?? 0n);
  const requests = before === undefined ? request.id : totals.requests;
  changeTotals(store, { requests, escrow: String(escrow) });
  store.write(keys.requestKey(request.id), { codec: requestWire, value: request });
  if (request.escrow === "0") store.delete(keys.openKey(request));
  else store.set(keys.openKey(request), keys.idBytes(request.id));
}

export function readParts(store: Store, id: bigint): readonly Part[] {
  return Array.from(store.scan({ prefix: keys.partsOf(id) }), ([, value]) =>
    partWire.decode(value),
  );
}

/** The sum of the bounties that nobody has earned. */
export function unearned(parts: readonly Part[]): bigint {
  return parts.reduce((sum, { prover, bounty }) => sum + BigInt(prover === "" ? bounty : 0n), 0n);
}
