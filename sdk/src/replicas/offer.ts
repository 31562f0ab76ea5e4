/** Encrypts a prefix at one revision, and offers it to a provider. */
import { bytesFromText, textFromBytes } from "@pyralog/chain/base";
import {
  storageKeys,
  storageLimits,
  storagePrefix,
  storageReplica,
  storageWires,
} from "@pyralog/chain/modules";
import { anyOf, coinOf, type Caller } from "#actions";
import { fetchClusters } from "#client";
import { CommandError, usage, type CallContext } from "#context";
import {
  createProgress,
  onNode,
  rangeOf,
  readPages,
  recordsText,
  type Connection,
  type DataPlace,
} from "#data";
import { randomBytes } from "#platform";
import { storagePermission } from "#storage";
import { plain } from "#text";
import { findOperator } from "#tx";
import type { Pair } from "../data/file-record.ts";
import { Archive, secretsOf, type DealSecrets } from "./archive.ts";
import { fetchPart, indexOf, putKey, undoneOnFailure, upload } from "./transfer.ts";

export interface Offer<Found> {
  readonly actor: Caller<Found>;
  readonly place: DataPlace;
  readonly prefix: string;
  /** A cluster's name, or its operator's address. */
  readonly provider: string;
  readonly pay: bigint;
  readonly collateral: bigint;
  readonly schedule: ReturnType<typeof scheduleOf>;
  /** Where the provider downloads the replica. */
  readonly url: string;
}

export interface Offered<Found> {
  readonly found: Found;
  readonly terms: storageWires.Terms;
  readonly records: number;
  readonly revision: bigint;
}

interface Draft<Found> {
  readonly actor: Caller<Found>;
  readonly prefix: string;
  readonly terms: storageWires.Terms;
  readonly secrets: DealSecrets;
  readonly connection: Connection;
  readonly archive: Archive;
}

const [auditsUsual, periodSecondsLeast, periodSecondsUsual] = [10, 5, 3600];
const ownKeys = bytesFromText(storagePrefix);

export async function offerReplica<Found>(
  context: CallContext,
  words: Offer<Found>,
): Promise<Offered<Found>> {
  const { actor, schedule } = words;
  const { chain } = actor;
  const entries = await fetchClusters(context.rpc);
  const cluster = findOperator(context, { noun: "cluster", text: words.provider, entries, chain });
  const terms = {
    ...storageWires.termsWire.empty(),
    ...schedule,
    owner: actor.address,
    provider: cluster.operator,
    pay: String(words.pay),
    collateral: String(words.collateral),
    salt: randomBytes(32),
    sourceUrl: words.url,
  };
  const secrets = secretsOf(await actor.secretKey(), terms.salt);
  const draft = { actor, prefix: words.prefix, terms, secrets };
  return Archive.use((archive) =>
    onNode(context, {
      place: words.place,
      needs: `read on "${plain(words.prefix)}" and ${storagePermission}`,
      work: (_, connection) => offer(context, { ...draft, connection, archive }),
    }),
  );
}

/** `every` is the time between audits. @throws CommandError `USAGE` */
export function scheduleOf({
  seconds,
  every,
}: {
  readonly seconds: number;
  readonly every: number | undefined;
}): { audits: number; periodSeconds: number } {
  const { auditsMax, periodSecondsMax } = storageLimits;
  const usual = Math.min(periodSecondsUsual, Math.floor(seconds / auditsUsual));
  const least = Math.max(Math.min(periodSecondsLeast, seconds), Math.ceil(seconds / auditsMax));
  const periodSeconds = every ?? Math.max(usual, least);
  const audits = Math.ceil(seconds / periodSeconds);
  if (periodSeconds > seconds) throw usage("--every is longer than --for");
  if (audits <= auditsMax && periodSeconds <= periodSecondsMax) return { audits, periodSeconds };
  throw usage(`a deal has at most ${auditsMax} audits, at most 30d apart; change --for or --every`);
}

async function offer<Found>(context: CallContext, draft: Draft<Found>): Promise<Offered<Found>> {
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
  const send = async (): Promise<Found> => {
    if (context.options.dryRun !== true) {
      await putKey(connection, { key: seedKey, value: secrets.seed });
      await upload(context, { connection, prefix: offerPrefix, archive, shape, index });
    }
    return actor.send({
      messages: [anyOf(storageWires.offerWire, { terms })],
      spent: [coinOf(BigInt(terms.pay), actor.chain)],
      shown: "the terms, the size (but no key or value), the URL",
    });
  };
  const found = await undoneOnFailure(send, { connection, prefixes: [offerPrefix, seedKey] });
  return { found, terms, ...taken };
}

/** @yields the records of one revision, without the keys of other deals */
async function* pagesOf(
  { output }: CallContext,
  {
    connection,
    prefix,
    taken,
  }: Draft<unknown> & { readonly taken: { records: number; revision: bigint } },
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

/** Says so if the provider could not download the offer. */
export async function checkOffer(
  { output }: CallContext,
  { id, url }: { readonly id: bigint; readonly url: string },
): Promise<void> {
  await fetchPart({ url, id, copy: "offer" }, "index").catch((error: unknown) => {
    const reason = error instanceof Error ? error.message : String(error);
    output.say(`Warning: ${reason}. The provider then needs \`accept --source URL\`.`);
  });
}
