/** `pyralog storage deal | accept | fetch`: the commands that move a replica. */
import { storageKeys, storageReplica } from "@pyralog/chain/modules";
import { attributeIn, coinOf } from "@pyralog/sdk/actions";
import { fetchClusters, type Chain } from "@pyralog/sdk/client";
import { durations, quantityFrom, usage } from "@pyralog/sdk/context";
import { recordsText, type DataPlace } from "@pyralog/sdk/data";
import {
  acceptReplica,
  assertPublishable,
  checkOffer,
  fetchOffer,
  offerReplica,
  restoreReplica,
  scheduleOf,
} from "@pyralog/sdk/replicas";
import type { Deal } from "@pyralog/sdk/storage";
import { amountFromText, plain } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";
import { localNodes } from "../local-network.ts";
import { userOf } from "../tx/act.ts";
import { answerFromFound } from "../tx/tx-answer.ts";
import { assertWaitsForBlock, dealIdFrom } from "./deals.ts";

export interface OfferWords extends DataPlace {
  readonly prefix: string;
  readonly provider: string;
  readonly pay: string;
  readonly duration: string;
  readonly collateral: string | undefined;
  readonly every: string | undefined;
  readonly url: string | undefined;
}

export interface AcceptWords extends DataPlace {
  readonly id: string;
  readonly url: string | undefined;
  readonly source: string | undefined;
}

export interface FetchWords extends DataPlace {
  readonly id: string;
  readonly source: string | undefined;
  readonly into: string | undefined;
  readonly overwrites: boolean;
}

export async function offerDeal(context: Context, words: OfferWords): Promise<void> {
  assertWaitsForBlock(context);
  const every = words.every === undefined ? undefined : secondsIn(words.every);
  const schedule = scheduleOf({ seconds: secondsIn(words.duration), every });
  const actor = await userOf(context);
  const { chain } = actor;
  const [pay, collateral] = [
    positiveAmount(words.pay, chain),
    positiveAmount(words.collateral ?? words.pay, chain),
  ];
  const url = publicUrl(context, { ...words, isDev: chain.dev });
  const offer = { ...words, actor, place: words, schedule, pay, collateral, url };
  const { found, terms, records, revision } = await offerReplica(context, offer);
  if (found === undefined) return;
  const id = BigInt(attributeIn(found, "id"));
  const bytes = storageReplica.replicaBytesOf(terms);
  context.output.answer({
    json: { ...answerFromFound(found), id: Number(id), records, revision: String(revision), bytes },
    text: `Deal ${id} is on offer for a day. The provider runs \`pyralog storage accept ${id}\`.`,
  });
  await checkOffer(context, { id, url });
}

export async function acceptDeal(context: Context, words: AcceptWords): Promise<void> {
  assertWaitsForBlock(context);
  const id = dealIdFrom(words.id);
  const actor = await userOf(context);
  const deal = await fetchOffer(context.rpc, { id, actor });
  const place = { ...words, endpoint: words.endpoint ?? (await localEndpoint(context, deal)) };
  const url = publicUrl(context, { ...place, isDev: actor.chain.dev });
  const found = await acceptReplica(context, { actor, deal, place, url, source: words.source });
  if (found === undefined) return;
  context.output.answer({
    json: { ...answerFromFound(found), id: Number(id), prefix: storageKeys.replica(id) },
    text: `Deal ${id} is active. Keep the keys under ${storageKeys.replica(id)} until it ends.`,
  });
}

export async function fetchReplica(context: Context, words: FetchWords): Promise<void> {
  const id = dealIdFrom(words.id);
  const retrieval = { ...words, id, actor: await userOf(context), place: words };
  const { prefix, records } = await restoreReplica(context, retrieval);
  const dryRun = context.options.dryRun === true;
  const done = dryRun ? "verified, and not restored (--dry-run)," : "verified and restored";
  context.output.answer({
    json: { id: Number(id), prefix, records, dryRun },
    text: `${recordsText(records)} ${done} under "${plain(prefix)}"`,
  });
}

const secondsIn = (text: string): number => Math.ceil(quantityFrom(text, durations) / 1000);

function positiveAmount(text: string, chain: Chain): bigint {
  const { denom, amount } = amountFromText(text, chain.denominations);
  const own = coinOf(0n, chain).denom;
  if (denom === own && amount > 0n) return amount;
  throw usage(`pay and collateral are amounts of ${own} above zero, such as 1.5pyr`);
}

/** Where others reach this cluster: `--url`, the local node with this data port, or `--node`. */
function publicUrl(
  context: Context,
  asked: DataPlace & { readonly url: string | undefined; readonly isDev: boolean },
): string {
  const endpoint = asked.endpoint?.replace(/^https?:\/\//, "");
  const local = localNodes(context.home).find((node) => node.etcd === endpoint);
  const url = asked.url ?? local?.rpc ?? context.nodeUrl;
  assertPublishable(url);
  if (!asked.isDev && /\/\/(?:127\.|localhost|\[::1\])/.test(url)) {
    context.output.say(`Warning: other machines cannot reach ${url}; give a public --url.`);
  }
  return url;
}

/** On a local network, the provider's own cluster rather than the first. */
async function localEndpoint(context: Context, { terms }: Deal): Promise<string | undefined> {
  const clusters = await fetchClusters(context.rpc);
  const name = clusters.find(({ operator }) => operator === terms.provider)?.name;
  return localNodes(context.home).find(({ cluster }) => cluster === name)?.etcd;
}
