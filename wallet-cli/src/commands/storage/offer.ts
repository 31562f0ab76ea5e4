/** `pyralog storage deal`: encrypts a prefix at one revision, and offers it to a provider. */
import { randomBytes } from "node:crypto";
import { bytesFromText, textFromBytes } from "@pyralog/chain/base";
import {
  storageKeys,
  storageLimits,
  storagePrefix,
  storageReplica,
  storageWires,
} from "@pyralog/chain/modules";
import { fetchClusters, type Chain, type FoundTx } from "@pyralog/sdk/client";
import { amountFromText, plain } from "@pyralog/sdk/text";
import { CommandError, durations, quantityFrom, usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import type { Pair } from "../data/file-record.ts";
import {
  createProgress,
  onNode,
  rangeOf,
  readPages,
  recordsText,
  type Connection,
  type DataPlace,
} from "@pyralog/sdk/data";
import { findOperator } from "@pyralog/sdk/tx";
import { act, actorOf, type Actor } from "../tx/act.ts";
import { answerFromFound } from "../tx/tx-answer.ts";
import { Archive, secretsOf, type DealSecrets } from "./archive.ts";
import { anyOf, assertWaitsForBlock, coinOf, storagePermission } from "./deals.ts";
import { fetchPart, indexOf, publicUrl, putKey, undoneOnFailure, upload } from "./transfer.ts";

export interface OfferWords extends DataPlace {
  readonly prefix: string;
  readonly provider: string;
  readonly pay: string;
  readonly duration: string;
  readonly collateral: string | undefined;
  readonly every: string | undefined;
  readonly url: string | undefined;
}

interface Draft {
  readonly actor: Actor;
  readonly prefix: string;
  readonly terms: storageWires.Terms;
  readonly secrets: DealSecrets;
  readonly connection: Connection;
  readonly archive: Archive;
}

const [auditsUsual, periodSecondsLeast, periodSecondsUsual] = [10, 5, 3600];
const ownKeys = bytesFromText(storagePrefix);

export async function offerDeal(context: Context, words: OfferWords): Promise<void> {
  assertWaitsForBlock(context);
  const schedule = scheduleFrom(words);
  const actor = await actorOf(context);
  const { chain } = actor;
  const entries = await fetchClusters(context.rpc);
  const cluster = findOperator(context, { noun: "cluster", text: words.provider, entries, chain });
  const terms = {
    ...storageWires.termsWire.empty(),
    ...schedule,
    owner: actor.address,
    provider: cluster.operator,
    pay: amountIn(words.pay, chain),
    collateral: amountIn(words.collateral ?? words.pay, chain),
    salt: new Uint8Array(randomBytes(32)),
    sourceUrl: publicUrl(context, { ...words, isDev: chain.dev }),
  };
  const secrets = secretsOf((await context.unlock(actor.name)).secretKey, terms.salt);
  const draft = { actor, prefix: words.prefix, terms, secrets };
  await Archive.use((archive) =>
    onNode(context, {
      place: words,
      needs: `read on "${plain(words.prefix)}" and ${storagePermission}`,
      work: (_, connection) => offer(context, { ...draft, connection, archive }),
    }),
  );
}

const secondsIn = (text: string): number => Math.ceil(quantityFrom(text, durations) / 1000);

function scheduleFrom(words: OfferWords): { audits: number; periodSeconds: number } {
  const { auditsMax, periodSecondsMax } = storageLimits;
  const seconds = secondsIn(words.duration);
  const usual = Math.min(periodSecondsUsual, Math.floor(seconds / auditsUsual));
  const least = Math.max(Math.min(periodSecondsLeast, seconds), Math.ceil(seconds / auditsMax));
  const periodSeconds = words.every === undefined ? Math.max(usual, least) : secondsIn(words.every);
  const audits = Math.ceil(seconds / periodSeconds);
  if (periodSeconds > seconds) throw usage("--every is longer than --for");
  if (audits <= auditsMax && periodSeconds <= periodSecondsMax) return { audits, periodSeconds };
  throw usage(`a deal has at most ${auditsMax} audits, at most 30d apart; change --for or --every`);
}

function amountIn(text: string, chain: Chain): string {
  const { denom, amount } = amountFromText(text, chain.denominations);
  const own = coinOf("0", chain).denom;
  if (denom === own && amount > 0n) return String(amount);
  throw usage(`pay and collateral are amounts of ${own} above zero, such as 1.5pyr`);
}

async function offer(context: Context, draft: Draft): Promise<void> {
  const { actor, secrets, connection, archive } = draft;
  const taken = { records: 0, revision: 0n };
  const prefix = bytesFromText(draft.prefix);
  const shape = await archive.encrypt(pagesOf(context, { ...draft, taken }), {
    ...secrets,
    prefix,
  });
  if (taken.records === 0) {
    const message = `no key begins with "${plain(draft.prefix)}"; nothing was sent`;
    throw new CommandError({ code: "KEY_UNKNOWN", message });
  }
  const index = await indexOf(archive, shape);
  const anchor = storageReplica.linkOf(secrets.seed, { ...draft.terms, number: 0 });
  const terms = { ...draft.terms, ...shape, root: storageReplica.replicaRootOf(index), anchor };
  const [offerPrefix, seedKey] = [storageKeys.offer(terms), storageKeys.seed(terms)];
  const what = `${recordsText(taken.records)} under "${plain(draft.prefix)}"`;
  context.output.say(`Encrypted ${what} at revision ${taken.revision}.`);
  const send = async (): Promise<FoundTx | undefined> => {
    if (context.options.dryRun !== true) {
      await putKey(connection, { key: seedKey, value: secrets.seed });
      await upload(context, { connection, prefix: offerPrefix, archive, shape, index });
    }
    return act(context, {
      actor,
      messages: [anyOf(storageWires.offerWire, { terms })],
      spent: [coinOf(terms.pay, actor.chain)],
      shown: "the terms, the size (but no key or value), the URL",
      isAnsweredLater: true,
    });
  };
  const found = await undoneOnFailure(send, { connection, prefixes: [offerPrefix, seedKey] });
  if (found !== undefined) await conclude(context, { found, terms, ...taken });
}

/** @yields the records of one revision, without the keys of other deals */
async function* pagesOf(
  { output }: Context,
  { connection, prefix, taken }: Draft & { readonly taken: { records: number; revision: bigint } },
): AsyncGenerator<readonly Pair[]> {
  const report = createProgress(output, "Encrypted");
  const range = { ...rangeOf({ key: prefix, isPrefix: true }), revision: 0n };
  const isOwn = ({ key }: Pair): boolean =>
    Buffer.compare(key.subarray(0, ownKeys.length), ownKeys) === 0;
  let hasSkipped = false;
  for await (const page of readPages(connection, range)) {
    const records = page.records.filter((record) => !isOwn(record));
    hasSkipped ||= records.length < page.records.length;
    Object.assign(taken, { records: taken.records + records.length, revision: page.revision });
    report({ done: taken.records, total: page.total });
    yield records;
  }
  if (hasSkipped) output.say(`The keys under ${textFromBytes(ownKeys)} are left out.`);
}

async function conclude(
  { output }: Context,
  made: { found: FoundTx; terms: storageWires.Terms; records: number; revision: bigint },
): Promise<void> {
  const { found, terms, records, revision } = made;
  const event = found.events.find(({ type }) => type === "storage_deal");
  const id = BigInt(event?.attributes.find(({ key }) => key === "id")?.value ?? 0);
  const bytes = storageReplica.replicaBytesOf(terms);
  output.answer({
    json: { ...answerFromFound(found), id: Number(id), records, revision: String(revision), bytes },
    text: `Deal ${id} is on offer for a day. The provider runs \`pyralog storage accept ${id}\`.`,
  });
  await fetchPart({ url: terms.sourceUrl, id, copy: "offer" }, "index").catch((error: unknown) => {
    const reason = error instanceof Error ? error.message : String(error);
    output.say(`Warning: ${reason}. The provider then needs \`accept --source URL\`.`);
  });
}
