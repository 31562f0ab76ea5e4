/** Stores a replica that matches its root, then locks the collateral. */
import {
  dealOutageSeconds,
  dealStatusName,
  storageKeys,
  storageLimits,
  storageReplica,
  storageWires,
} from "@pyralog/chain/modules";
import { anyOf, coinOf, type Caller } from "#actions";
import type { Rpc } from "#client";
import { usage, type CallContext } from "#context";
import { onNode, type Connection, type DataPlace } from "#data";
import { amountText, fetchDeal, secondsText, storagePermission, type Deal } from "#storage";
import { operatorAddress } from "#tx";
import { Archive } from "./archive.ts";
import { download, fetchPart, undoneOnFailure, upload } from "./transfer.ts";

export interface Acceptance<Found> {
  readonly actor: Caller<Found>;
  readonly place: DataPlace;
  /** Where to download the replica, if not where the offer says. */
  readonly source: string | undefined;
  readonly deal: Deal;
  readonly url: string;
}

/** @throws CommandError `USAGE` unless the deal is on offer to the actor's cluster */
export async function fetchOffer(
  rpc: Rpc,
  { id, actor }: { readonly id: bigint; readonly actor: Caller },
): Promise<Deal> {
  const deal = await fetchDeal(rpc, id);
  const { terms } = deal;
  if (deal.status !== storageWires.dealStatus.offered) {
    throw usage(`deal ${id} is ${dealStatusName(deal)}, and no longer on offer`);
  }
  if (operatorAddress(actor.bytes, actor.chain) !== terms.provider) {
    throw usage(`deal ${id} is offered to ${terms.provider}; give its operator's key with --from`);
  }
  return deal;
}

export async function acceptReplica<Found>(
  context: CallContext,
  acceptance: Acceptance<Found>,
): Promise<Found> {
  const {
    deal: { id, terms },
    place,
    url,
  } = acceptance;
  const source = { url: acceptance.source ?? terms.sourceUrl, id, copy: "offer" } as const;
  context.output.say(
    `Downloading ${storageReplica.replicaBytesOf(terms)} bytes from ${source.url}.`,
  );
  // If the same deal was accepted meanwhile, its replica has to stay.
  const isWanted = async (): Promise<boolean> => (await fetchDeal(context.rpc, id)).startedAt > 0n;
  return Archive.use(async (archive) => {
    const index = await download(context, { source, terms, archive });
    if (context.options.dryRun === true) return lock(acceptance);
    const prefix = storageKeys.replica(id);
    const work = async (connection: Connection): Promise<Found> => {
      const store = async (): Promise<Found> => {
        await upload(context, { connection, prefix, archive, shape: terms, index });
        await fetchPart({ url, id, copy: "replica" }, "index");
        return lock(acceptance);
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
}

function lock<Found>({ actor, deal, url }: Acceptance<Found>): Promise<Found> {
  const { id, terms } = deal;
  const { chain } = actor;
  return actor.send({
    messages: [anyOf(storageWires.acceptWire, { sender: actor.address, id, url })],
    spent: [coinOf(BigInt(terms.collateral), chain)],
    doing: [
      `accepts storage deal ${id} of ${terms.owner}, and serves it at ${url}`,
      `earns ${amountText(terms.pay, chain)} in ${terms.audits} audits, one every ` +
        `${secondsText(terms.periodSeconds)}; the cluster's agent pays their fees`,
      `locks ${amountText(terms.collateral, chain)}, which the owner gets after ` +
        `${storageLimits.missesMax} missed audits in a row, with no proof for ` +
        secondsText(dealOutageSeconds(terms, chain)),
    ],
  });
}
