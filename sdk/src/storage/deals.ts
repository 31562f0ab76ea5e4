/** Storage deals as the chain records them. */
import { hasDealEnded, storageKeys, storagePrefix, storageWires } from "@pyralog/chain/modules";
import { anyOf, coinOf, type Action, type Caller } from "#actions";
import { allPages, queryApp, type Chain, type Rpc } from "#client";
import { bothFromAmount } from "#text";
import { operatorAddress } from "#tx";

const { queryWires } = storageWires;

export type Deal = storageWires.Deal;

export const storagePermission = `readwrite on ${storagePrefix}`;

export async function fetchDeal(rpc: Rpc, id: bigint): Promise<Deal> {
  const path = "/pyralog.storage.v1.Query/Deal";
  return (await queryApp(rpc, { path, method: queryWires.Deal, request: { id } })).deal;
}

/** The deals of one account, or all deals if `party` is empty. */
export function fetchDeals(rpc: Rpc, party: string): Promise<readonly Deal[]> {
  return allPages(async (pagination) => {
    const [path, request] = ["/pyralog.storage.v1.Query/Deals", { party, pagination }];
    const page = await queryApp(rpc, { path, method: queryWires.Deals, request });
    return { items: page.deals, pagination: page.pagination };
  });
}

export const amountText = (amount: string, chain: Chain): string =>
  bothFromAmount(coinOf(BigInt(amount), chain), chain.denominations);

export function secondsText(seconds: number): string {
  const units = Object.entries({ d: 86_400, h: 3600, m: 60 });
  const [unit, size] = units.find(([, length]) => seconds % length === 0) ?? ["s", 1];
  return `${seconds / size}${unit}`;
}

/** Undefined until the provider accepts. */
export function endOf({ startedAt, terms }: Deal): Date | undefined {
  const seconds = Number(startedAt) + terms.audits * terms.periodSeconds;
  return startedAt === 0n ? undefined : new Date(seconds * 1000);
}

export function cancelDealAction(offer: { readonly owner: string; readonly id: bigint }): Action {
  return { messages: [anyOf(storageWires.cancelWire, offer)], spent: [] };
}

/** The prefixes in a cluster that the account's deals no longer need. */
export async function fetchLeftovers(rpc: Rpc, actor: Caller): Promise<readonly string[]> {
  const operator = operatorAddress(actor.bytes, actor.chain);
  return (await fetchDeals(rpc, actor.address)).flatMap((deal) => {
    const { id, terms, status } = deal;
    const isOwner = terms.owner === actor.address;
    return [
      isOwner && status !== storageWires.dealStatus.offered && storageKeys.offer(terms),
      isOwner && hasDealEnded(deal) && storageKeys.seed(terms),
      terms.provider === operator && hasDealEnded(deal) && storageKeys.replica(id),
    ].filter((prefix) => prefix !== false);
  });
}
