/** `pyralog.shielded.v1.Query`. A wallet reads all transfers, and never asks about one note. */
import {
  defineParamsQuery,
  defineQuery,
  defineWalkingQuery,
  paginate,
  type QueryMethod,
} from "@pyralog/chain/execution";
import { shieldedWires } from "#notes";
import { readAccounting, readTransfer, type StoredTransfer } from "./accounting.ts";
import { readParams } from "./params.ts";
import type { KeyReader } from "./proof-key.ts";
import { reservationWire } from "./reservations.ts";
import { reservationsPrefix } from "./state-keys.ts";
import { readAnchor } from "./tree.ts";
import { paramsQueryWires } from "./wire.ts";

const path = (method: string): string => `/pyralog.shielded.v1.Query/${method}`;
const { queryWires } = shieldedWires;

const transfersUsual = 100;
/** Some two megabytes. */
const transfersMax = 1000;
const transfersPerTurn = 100;

export const shieldedQueries = (readKey: KeyReader): readonly QueryMethod[] => [
  defineParamsQuery(paramsQueryWires, readParams),
  defineQuery({
    path: path("Pool"),
    wires: queryWires.Pool,
    answer({ store }) {
      const { entered, left, transfers, reservations } = readAccounting(store);
      const anchor = readAnchor(store);
      const key = readKey(store);
      return {
        balance: (entered - left).toString(),
        transfers,
        // A block's transfers enter the root at the end of that block.
        root: anchor.root,
        verificationKey: key?.id ?? "",
        gas: readParams(store).gas,
        anchor: anchor.root,
        anchorTransfers: anchor.transfers,
        provingKeyHash: key?.provingKeyHash ?? "",
        provingKeyUrl: key?.provingKeyUrl ?? "",
        developmentKey: key?.isDevelopment ?? false,
        reservations,
      };
    },
  }),
  defineWalkingQuery({
    path: path("Transfers"),
    wires: queryWires.Transfers,
    *answer({ store }, { from, limit }) {
      const { transfers: total } = readAccounting(store);
      const count = BigInt(Math.min(limit === 0 ? transfersUsual : limit, transfersMax));
      const transfers: StoredTransfer[] = [];
      for (let index = from; index < total && index < from + count; index++) {
        transfers.push(readTransfer(store, index));
        if (transfers.length % transfersPerTurn === 0) yield undefined;
      }
      return { transfers, total };
    },
  }),
];

export const reservationsQuery: QueryMethod = defineWalkingQuery({
  path: path("Reservations"),
  wires: queryWires.Reservations,
  *answer({ store }, { pagination: request }) {
    const { items, pagination } = yield* paginate({
      store,
      prefix: reservationsPrefix,
      request,
      take: (_, value) => reservationWire.decode(value),
    });
    return { reservations: items, pagination };
  },
});
