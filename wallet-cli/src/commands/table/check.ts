/** `pyralog table check`: the records that do not fit a table. */
import { etcd } from "@pyralog/chain/codec";
import {
  createProgress,
  findPages,
  onNode,
  recordsText,
  shown,
  type DataNode,
} from "@pyralog/sdk/data";
import { plain } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";
import { needs, type Named } from "./request.ts";

export type Misfits = Readonly<{
  examined: number;
  count: number;
  /** The first ones. */
  records: readonly Readonly<{ key: string; reason: string }>[];
}>;

const listedMax = 10_000;

export async function checkTable(context: Context, words: Named): Promise<void> {
  const { name } = words;
  const misfits = await onNode(context, {
    place: words,
    needs: needs.read,
    work: (node) => findMisfits(context, { node, name, listedMax }),
  });
  context.output.answer({ json: misfits, text: misfitsText({ name, isStrict: false }, misfits) });
}

export async function findMisfits(
  { output }: Context,
  asked: { readonly node: DataNode; readonly name: string; readonly listedMax: number },
): Promise<Misfits> {
  const request = { ...etcd.findRequestWire.empty(), table: asked.name, misfitsOnly: true };
  const progress = createProgress(output, "Checked");
  const records: Misfits["records"][number][] = [];
  let [examined, count] = [0, 0];
  for await (const page of findPages(asked.node, request)) {
    for (const [at, { key }] of page.kvs.slice(0, asked.listedMax - records.length).entries()) {
      records.push({ key: shown(key), reason: page.reasons[at] ?? "" });
    }
    [examined, count] = [examined + page.examined, count + page.kvs.length];
    progress({ done: examined });
  }
  return { examined, count, records };
}

export function misfitsText(
  { name, isStrict }: Pick<etcd.Table, "name" | "isStrict">,
  { examined, count, records }: Misfits,
): string {
  if (count === 0) return `checked ${recordsText(examined)}: all fit`;
  const lines = records.map(({ key, reason }) => `  ${plain(key)}: ${plain(reason)}`);
  const rest = isStrict ? `; \`pyralog table check ${name}\` lists more` : "";
  if (count > records.length) lines.push(`  and ${count - records.length} more${rest}`);
  const next = isStrict ? ", and their next write must fit" : "";
  const fate = `They stay as they are, such fields read as NULL${next}.`;
  const verb = count === 1 ? "does" : "do";
  return [`checked ${recordsText(examined)}: ${count} ${verb} not fit`, ...lines, fate].join("\n");
}
