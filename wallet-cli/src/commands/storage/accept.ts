/** `pyralog storage accept`: stores a replica that matches its root, then locks the collateral. */
import {
  dealStatusName,
  storageKeys,
  dealOutageSeconds,
  storageLimits,
  storageReplica,
  storageWires,
} from "@pyralog/chain/modules";
import { fetchClusters, type FoundTx } from "@pyralog/sdk/client";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { onNode, type Connection, type DataPlace } from "@pyralog/sdk/data";
import { localNodes } from "../local-network.ts";
import { operatorAddress } from "@pyralog/sdk/tx";
import { act, actorOf, type Actor } from "../tx/act.ts";
import { answerFromFound } from "../tx/tx-answer.ts";
import { Archive } from "./archive.ts";
import {
  amountText,
  anyOf,
  assertWaitsForBlock,
  coinOf,
  dealIdFrom,
  fetchDeal,
  secondsText,
  storagePermission,
  type Deal,
} from "./deals.ts";
import { download, fetchPart, publicUrl, undoneOnFailure, upload } from "./transfer.ts";

export interface AcceptWords extends DataPlace {
  readonly id: string;
  readonly url: string | undefined;
  readonly source: string | undefined;
}

interface Acceptance {
  readonly actor: Actor;
  readonly deal: Deal;
  readonly url: string;
}

export async function acceptDeal(context: Context, words: AcceptWords): Promise<void> {
  assertWaitsForBlock(context);
  const id = dealIdFrom(words.id);
  const actor = await actorOf(context);
  const deal = await fetchDeal(context, id);
  const { terms } = deal;
  if (deal.status !== storageWires.dealStatus.offered) {
    throw usage(`deal ${id} is ${dealStatusName(deal)}, and no longer on offer`);
  }
  if (operatorAddress(actor.bytes, actor.chain) !== terms.provider) {
    throw usage(`deal ${id} is offered to ${terms.provider}; give its operator's key with --from`);
  }
  const place = { ...words, endpoint: words.endpoint ?? (await localEndpoint(context, deal)) };
  const url = publicUrl(context, { ...place, isDev: actor.chain.dev });
  const source = { url: words.source ?? terms.sourceUrl, id, copy: "offer" } as const;
  const acceptance = { actor, deal, url };
  context.output.say(
    `Downloading ${storageReplica.replicaBytesOf(terms)} bytes from ${source.url}.`,
  );
  // If the same deal was accepted meanwhile, its replica has to stay.
  const isWanted = async (): Promise<boolean> => (await fetchDeal(context, id)).startedAt > 0n;
  const found = await Archive.use(async (archive) => {
    const index = await download(context, { source, terms, archive });
    if (context.options.dryRun === true) return lock(context, acceptance);
    const prefix = storageKeys.replica(id);
    const work = async (connection: Connection): Promise<FoundTx | undefined> => {
      const store = async (): Promise<FoundTx | undefined> => {
        await upload(context, { connection, prefix, archive, shape: terms, index });
        await fetchPart({ url, id, copy: "replica" }, "index");
        return lock(context, acceptance);
      };
      const lastKey = prefix + storageKeys.part("index");
      return undoneOnFailure(store, { connection, prefixes: [prefix], lastKey, isWanted });
    };
    return onNode(context, {
      place,
      needs: storagePermission,
      work: (_, connection) => work(connection),
    });
  });
  if (found === undefined) return;
  context.output.answer({
    json: { ...answerFromFound(found), id: Number(id), prefix: storageKeys.replica(id) },
    text: `Deal ${id} is active. Keep the keys under ${storageKeys.replica(id)} until it ends.`,
  });
}

/** On a local network, the provider's own cluster rather than the first. */
async function localEndpoint(context: Context, { terms }: Deal): Promise<string | undefined> {
  const clusters = await fetchClusters(context.rpc);
  const name = clusters.find(({ operator }) => operator === terms.provider)?.name;
  return localNodes(context.home).find(({ cluster }) => cluster === name)?.etcd;
}

function lock(context: Context, { actor, deal, url }: Acceptance): Promise<FoundTx | undefined> {
  const { id, terms } = deal;
  const { chain } = actor;
  return act(context, {
    actor,
    messages: [anyOf(storageWires.acceptWire, { sender: actor.address, id, url })],
    spent: [coinOf(terms.collateral, chain)],
    doing: [
      `accepts storage deal ${id} of ${terms.owner}, and serves it at ${url}`,
      `earns ${amountText(terms.pay, chain)} in ${terms.audits} audits, one every ` +
        `${secondsText(terms.periodSeconds)}; the cluster's agent pays their fees`,
      `locks ${amountText(terms.collateral, chain)}, which the owner gets after ` +
        `${storageLimits.missesMax} missed audits in a row, with no proof for ` +
        secondsText(dealOutageSeconds(terms, chain)),
    ],
    isAnsweredLater: true,
  });
}
