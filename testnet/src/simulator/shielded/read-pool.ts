/** Reads a node's shielded pool through the queries that wallets use. */
import type { Application } from "@pyralog/chain/abci";
import { fromBigEndian } from "@pyralog/chain/base";
import { shieldedWires } from "@pyralog/circuits/notes";
import { ask } from "../node-contents.ts";

const service = "/pyralog.shielded.v1.Query";
const { queryWires } = shieldedWires;
const pageMax = 1000;

export function readPool(application: Application): shieldedWires.Pool {
  const data = new Uint8Array(0);
  return queryWires.Pool.response.decode(ask(application, { path: `${service}/Pool`, data }));
}

/** The reserved nullifiers. One page holds those of a simulation. */
export function readReservations(application: Application): ReadonlySet<bigint> {
  const { request, response } = queryWires.Reservations;
  const data = request.encode({ pagination: undefined });
  const { reservations } = response.decode(
    ask(application, { path: `${service}/Reservations`, data }),
  );
  return new Set(reservations.flatMap(({ nullifiers }) => nullifiers.map(fromBigEndian)));
}

/** All transfers from index `first` on. */
export function readTransfers(
  application: Application,
  first: bigint,
): readonly shieldedWires.StoredTransfer[] {
  const found: shieldedWires.StoredTransfer[] = [];
  for (;;) {
    const from = first + BigInt(found.length);
    const data = queryWires.Transfers.request.encode({ from, limit: pageMax });
    const value = ask(application, { path: `${service}/Transfers`, data });
    const { transfers } = queryWires.Transfers.response.decode(value);
    found.push(...transfers);
    if (transfers.length < pageMax) return found;
  }
}
