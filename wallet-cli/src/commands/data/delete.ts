/** `pyralog data remove`: deletes a key, or all keys with a prefix, as `etcdctl del` does. */
import { ChainError, compareBytes, equalBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import {
  dataMethods,
  fetchBorders,
  isAcrossPartitions,
  onNode,
  rangeOf,
  recordsText,
  type DataNode,
  type DataPlace,
  type KeyRange,
  type Keys,
} from "@pyralog/sdk/data";
import type { Context } from "../context.ts";

interface Deleted {
  readonly count: bigint;
  readonly revision: bigint;
}

export async function deleteRecords(context: Context, asked: Keys & DataPlace): Promise<void> {
  const range = rangeOf(asked);
  if (context.options.dryRun === true) return answerDryRun(context, { range, place: asked });
  if (asked.isPrefix && asked.key === "") {
    await context.prompter.confirm("Delete every record of the cluster?");
  }
  const work = async (node: DataNode): Promise<Deleted> => {
    try {
      return await deleteRange(node, range);
    } catch (error) {
      if (!isAcrossPartitions(error)) throw error;
      context.output.say(
        "The keys lie in several partitions; each is deleted at its own revision.",
      );
      return await deleteByPartition(node, range);
    }
  };
  const { count, revision } = await onNode(context, { place: asked, work });
  context.output.answer({
    json: { deleted: Number(count), revision: String(revision) },
    text: `${recordsText(count)} deleted (revision ${revision})`,
  });
}

async function answerDryRun(
  context: Context,
  { range, place }: { readonly range: KeyRange; readonly place: DataPlace },
): Promise<void> {
  const request = { ...etcd.rangeRequestWire.empty(), ...range, countOnly: true };
  const { count } = await onNode(context, {
    place,
    work: (node) => node.call(dataMethods.range, request),
  });
  context.output.answer({
    json: { dryRun: true, records: Number(count) },
    text: `would delete ${recordsText(count)}; nothing was changed (--dry-run)`,
  });
}

async function deleteRange(node: DataNode, range: KeyRange): Promise<Deleted> {
  const request = { ...etcd.deleteRangeRequestWire.empty(), ...range };
  const { deleted, header } = await node.call(dataMethods.deleteRange, request);
  return { count: deleted, revision: header?.revision ?? 0n };
}

async function deleteByPartition(node: DataNode, { key, rangeEnd }: KeyRange): Promise<Deleted> {
  const isEndless = equalBytes(rangeEnd, Uint8Array.of(0));
  const inside = (await fetchBorders(node)).filter(
    (border) => compareBytes(key, border) < 0 && (isEndless || compareBytes(border, rangeEnd) < 0),
  );
  let all = { count: 0n, revision: 0n };
  try {
    for (const [index, start] of [key, ...inside].entries()) {
      const part = await deleteRange(node, { key: start, rangeEnd: inside[index] ?? rangeEnd });
      all = { count: all.count + part.count, revision: part.revision };
    }
  } catch (cause) {
    if (!(cause instanceof ChainError)) throw cause;
    const message = `${cause.message}; ${recordsText(all.count)} deleted before that`;
    throw new ChainError({ code: cause.code, message, facts: cause.facts, cause });
  }
  return all;
}
