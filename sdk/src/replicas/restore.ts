/** Verifies a whole replica before it writes any of its records. */
import { bytesFromText, compareBytes, concatBytes, equalBytes } from "@pyralog/chain/base";
import { dealStatusName, hasDealEnded, storageKeys } from "@pyralog/chain/modules";
import type { Caller } from "#actions";
import { usage, type CallContext } from "#context";
import { createProgress, onNode, rangeOf, readPages, type Connection, type DataPlace } from "#data";
import { fetchDeal, storagePermission } from "#storage";
import { plain } from "#text";
import { roundsOf } from "../data/batches.ts";
import { recordFromPair, type FileRecord, type Pair } from "../data/file-record.ts";
import { RecordWriter } from "../data/record-writer.ts";
import { Archive, secretsOf } from "./archive.ts";
import { download, putKey } from "./transfer.ts";

export interface Retrieval {
  readonly actor: Caller;
  readonly id: bigint;
  readonly place: DataPlace;
  /** Where to download the replica, if not from the provider. */
  readonly source: string | undefined;
  /** Restores into this prefix instead of the one that was backed up. */
  readonly into: string | undefined;
  readonly overwrites: boolean;
}

interface Restore {
  readonly connection: Connection;
  readonly prefix: string;
  readonly records: () => AsyncGenerator<Pair>;
  readonly overwrites: boolean;
}

const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

export async function restoreReplica(
  context: CallContext,
  words: Retrieval,
): Promise<{ readonly prefix: string; readonly records: number }> {
  const { id, actor } = words;
  const deal = await fetchDeal(context.rpc, id);
  const { terms } = deal;
  if (terms.owner !== actor.address) {
    throw usage(`deal ${id} belongs to ${terms.owner}; give that key with --from`);
  }
  if (deal.providerUrl === "")
    throw usage(`deal ${id} is ${dealStatusName(deal)}: nobody stores it`);
  const { key, seed } = secretsOf(await actor.secretKey(), terms.salt);
  const source = { url: words.source ?? deal.providerUrl, id, copy: "replica" } as const;
  return Archive.use(async (archive) => {
    await download(context, { source, terms, archive });
    const opened = await archive.open({ ...terms, key });
    const prefix = words.into ?? decoder.decode(opened.prefix);
    const records = () => renamed(opened.records(), { from: opened.prefix, to: prefix });
    const dryRun = context.options.dryRun === true;
    const work = async (_: unknown, connection: Connection): Promise<number> => {
      const restoring = { connection, prefix, records, overwrites: words.overwrites };
      const total = await check(restoring);
      if (dryRun) return total;
      await write(context, { ...restoring, total });
      if (hasDealEnded(deal)) return total;
      // A cluster that replaces a lost one takes over the audits.
      await putKey(connection, { key: storageKeys.seed(terms), value: seed }).catch(() => {
        context.output.say(
          `Warning: ${storageKeys.seed(terms)} was not written; audits need it. ` +
            `Fetch again, as a user with ${storagePermission}.`,
        );
      });
      return total;
    };
    const needs = `readwrite on "${plain(prefix)}"`;
    return { prefix, records: await onNode(context, { place: words.place, needs, work }) };
  });
}

async function* renamed(
  records: AsyncIterable<Pair>,
  { from, to }: { readonly from: Uint8Array; readonly to: string },
): AsyncGenerator<Pair> {
  const prefix = bytesFromText(to);
  for await (const { key, value } of records) {
    yield { key: concatBytes([prefix, key.subarray(from.length)]), value };
  }
}

/** @yields the records that must not be replaced */
async function* existing({
  connection,
  prefix,
  overwrites,
}: Restore): AsyncGenerator<Pair, undefined> {
  if (overwrites) return;
  const range = { ...rangeOf({ key: prefix, isPrefix: true }), revision: 0n };
  for await (const page of readPages(connection, range)) yield* page.records;
}

/** Walks the backup and the cluster side by side. Returns the number of records. */
async function check(restore: Restore): Promise<number> {
  const others = existing(restore);
  let other = (await others.next()).value;
  let total = 0;
  for await (const { key, value } of restore.records()) {
    if (key.length === 0) throw usage("--into would leave a record without a key; name a prefix");
    while (other !== undefined && compareBytes(other.key, key) < 0) {
      other = (await others.next()).value;
    }
    if (other !== undefined && equalBytes(other.key, key) && !equalBytes(other.value, value)) {
      throw usage(
        `"${plain(decoder.decode(key))}" has another value in the cluster, so nothing was ` +
          "restored; pass --overwrite, or --into another prefix",
      );
    }
    total++;
  }
  return total;
}

async function write(
  { output }: CallContext,
  { connection, records, total }: Restore & { readonly total: number },
): Promise<void> {
  const writer = new RecordWriter(connection);
  await writer.open();
  const report = createProgress(output, "Restored");
  let done = 0;
  for await (const round of roundsOf(numbered(records()))) {
    await writer.write(writer.cut(round));
    done += round.length;
    report({ done, total });
  }
}

async function* numbered(pairs: AsyncIterable<Pair>): AsyncGenerator<readonly FileRecord[]> {
  let line = 0;
  for await (const pair of pairs) yield [recordFromPair(pair, ++line)];
}
