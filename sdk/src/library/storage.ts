/** `client.storage()`, by the steps of `pyralog storage`. */
import { dealStatusName, storageReplica } from "@pyralog/chain/modules";
import { addressOf, callerOf, idOf } from "#actions";
import type { Rpc } from "#client";
import { contextOf } from "#context";
import { cancelDealAction, endOf, fetchDeal, fetchDeals, type Deal } from "#storage";
import { receiptOf } from "#tx";
import * as replicas from "./replicas.ts";
import type { Storage, StorageDeal } from "./storage-types.ts";

export function openStorage(rpc: Rpc): Storage {
  return {
    async deals(address) {
      const party = address === undefined ? "" : await addressOf(contextOf(rpc), address);
      return (await fetchDeals(rpc, party)).map(summaryOf);
    },
    deal: async (id) => summaryOf(await fetchDeal(rpc, idOf(id))),
    async cancel(request) {
      const actor = await callerOf(contextOf(rpc, request), request);
      return receiptOf(
        await actor.send(cancelDealAction({ owner: actor.address, id: idOf(request.id) })),
      );
    },
    offer: (request) => replicas.offer(contextOf(rpc, request), request),
    accept: (request) => replicas.accept(contextOf(rpc, request), request),
    restore: (request) => replicas.restore(contextOf(rpc, request), request),
    clean: (request) => replicas.clean(contextOf(rpc), request),
  };
}

function summaryOf(deal: Deal): StorageDeal {
  const { id, terms, passed, missed } = deal;
  const { owner, provider, audits, periodSeconds } = terms;
  return {
    id,
    status: dealStatusName(deal),
    owner,
    provider,
    pay: BigInt(terms.pay),
    collateral: BigInt(terms.collateral),
    earned: BigInt(deal.earned),
    audits,
    periodSeconds,
    passed,
    missed,
    bytes: storageReplica.replicaBytesOf(terms),
    endsAt: endOf(deal),
  };
}
