import { hexFromBytes } from "@pyralog/chain/base";
import {
  dealOutageSeconds,
  dealStatusName,
  hasDealEnded,
  storageKeys,
  storageLimits,
  storageReplica,
  storageWires,
} from "@pyralog/chain/modules";
import { coinOf } from "@pyralog/sdk/actions";
import { fetchClusters, type Chain } from "@pyralog/sdk/client";
import type { DataPlace } from "@pyralog/sdk/data";
import { deleteLeftovers } from "@pyralog/sdk/replicas";
import {
  amountText,
  cancelDealAction,
  endOf,
  fetchDeal,
  fetchDeals,
  fetchLeftovers,
  secondsText,
  type Deal,
} from "@pyralog/sdk/storage";
import { displayFromAmount, plain, type Result } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";
import type { Context } from "../context.ts";
import { isDryRun } from "../data/on-node.ts";
import { act, actorOf, userOf } from "../tx/act.ts";
import { dealIdFrom } from "./deals.ts";

/** One deal, or those of `--from`, or all. */
export async function showDeals(context: Context, id: string | undefined): Promise<void> {
  const chain = await context.chain();
  const clusters = await fetchClusters(context.rpc);
  const nameOf = ({ terms }: Deal): string =>
    clusters.find(({ operator }) => operator === terms.provider)?.name ?? terms.provider;
  if (id !== undefined) {
    const deal = await fetchDeal(context.rpc, dealIdFrom(id));
    const json = jsonOf(deal, nameOf(deal));
    return context.output.answer({ json, text: textOf(deal, { chain, name: nameOf(deal) }) });
  }
  const isOwn = (context.options.from ?? context.settings.from) !== undefined;
  const deals = await fetchDeals(context.rpc, isOwn ? (await actorOf(context)).address : "");
  const rows = deals.map((deal) => [
    String(deal.id),
    dealStatusName(deal),
    plain(nameOf(deal)).slice(0, 20),
    `${deal.passed} of ${deal.terms.audits}`,
    String(deal.missed),
    displayFromAmount(coinOf(BigInt(deal.earned), chain), chain.denominations),
  ]);
  const head = ["deal", "status", "provider", "passed", "missed", "earned"];
  context.output.answer({
    json: { deals: deals.map((deal) => jsonOf(deal, nameOf(deal))) },
    text: rows.length === 0 ? "There are no storage deals." : tableFromRows(head, rows),
  });
}

function jsonOf(deal: Deal, cluster: string): Result["json"] {
  const { terms, passed, missed, missedInARow, unrevealed, earned, providerUrl } = deal;
  const { owner, provider, pay, collateral, audits, periodSeconds, sourceUrl } = terms;
  return {
    id: Number(deal.id),
    status: dealStatusName(deal),
    owner,
    provider,
    cluster,
    pay,
    collateral,
    earned,
    audits,
    periodSeconds,
    passed,
    missed,
    missedInARow,
    unrevealed,
    endsAt: endOf(deal)?.toISOString() ?? null,
    bytes: storageReplica.replicaBytesOf(terms),
    root: hexFromBytes(terms.root),
    prefix: storageKeys.replica(deal.id),
    sourceUrl,
    providerUrl,
  };
}

function textOf(deal: Deal, { chain, name }: { chain: Chain; name: string }): string {
  const { terms, id, passed, missed, unrevealed } = deal;
  const isLost = deal.status === storageWires.dealStatus.forfeited;
  const missesLeft = storageLimits.missesMax - deal.missedInARow;
  const rows = [
    ["owner", terms.owner],
    ["provider", `${plain(name)}, ${terms.provider}`],
    ["replica", `${storageReplica.replicaBytesOf(terms)} bytes under ${storageKeys.replica(id)}`],
    ["served at", plain(deal.providerUrl === "" ? terms.sourceUrl : deal.providerUrl)],
    ["pay", amountText(terms.pay, chain)],
    ["earned", amountText(deal.earned, chain)],
    ["collateral", amountText(terms.collateral, chain) + (isLost ? ", paid to the owner" : "")],
    ["audits", `${terms.audits}, one every ${secondsText(terms.periodSeconds)}`],
    ["so far", `${passed} passed, ${missed} missed, ${unrevealed} paid without the owner's link`],
    ["ends", endOf(deal)?.toISOString() ?? "not accepted"],
  ];
  const warnings = [
    deal.missedInARow > 0 &&
      `${missesLeft} more missed in a row forfeit the collateral, unless the provider answers ` +
        `within ${secondsText(dealOutageSeconds(terms, chain))} of the first miss.`,
    unrevealed > 0 && "Links come from the owner's cluster, whose agent must be able to pay fees.",
  ];
  return [
    tableFromRows([`deal ${id}`, dealStatusName(deal)], rows),
    ...(hasDealEnded(deal) ? [] : warnings.filter((line) => line !== false)),
  ].join("\n");
}

export async function cancelDeal(context: Context, text: string): Promise<void> {
  const id = dealIdFrom(text);
  const actor = await actorOf(context);
  await act(context, { actor, ...cancelDealAction({ owner: actor.address, id }) });
}

/** Deletes what the deals of `--from` no longer need in a cluster. */
export async function cleanDeals(context: Context, place: DataPlace): Promise<void> {
  const prefixes = await fetchLeftovers(context.rpc, await userOf(context));
  if (isDryRun(context, `delete ${prefixes.length === 0 ? "nothing" : prefixes.join(", ")}`))
    return;
  const deleted = await deleteLeftovers(context, { place, prefixes });
  context.output.answer({ json: { deleted }, text: `${deleted} keys deleted` });
}
