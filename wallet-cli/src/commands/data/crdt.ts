/** `pyralog data incr | set | conflicts`: the keys of active-active prefixes. */
import { bytesFromText, textFromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import type { Json } from "@pyralog/chain/types";
import { bytesJson, onNode, replicaMethods, shown, type DataPlace } from "@pyralog/sdk/data";
import { plain } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { isDryRun } from "./on-node.ts";

const cellCharactersMax = 40;

export async function incrementCounter(
  context: Context,
  { key, delta: text, ...place }: DataPlace & { readonly key: string; readonly delta: string },
): Promise<void> {
  const delta = /^[-+]?\d{1,19}$/.test(text) ? BigInt(text) : undefined;
  if (delta === undefined || BigInt.asIntN(64, delta) !== delta) {
    throw usage(`"${text.slice(0, 40)}" is no whole number of 64 bits; write one such as 5 or -1`);
  }
  if (isDryRun(context, `add ${delta} to ${key}`)) return;
  const { header, value } = await onNode(context, {
    place,
    work: (node) => node.call(replicaMethods.increment, { key: bytesFromText(key), delta }),
  });
  const json = { key, value: textFromBytes(value), revision: String(header?.revision ?? 0n) };
  context.output.answer({ json, text: json.value });
}

export async function changeSet(
  context: Context,
  asked: DataPlace & {
    readonly key: string;
    readonly change: "add" | "remove";
    readonly elements: readonly string[];
  },
): Promise<void> {
  const { key, change, elements } = asked;
  if (isDryRun(context, `${change} ${elements.length} elements in ${key}`)) return;
  const request = { key: bytesFromText(key), add: [], remove: [], [change]: elements };
  const { header, value } = await onNode(context, {
    place: asked,
    work: (node) => node.call(replicaMethods.changeSet, request),
  });
  const json = { key, value: textFromBytes(value), revision: String(header?.revision ?? 0n) };
  context.output.answer({ json, text: json.value });
}

export async function listConflicts(
  context: Context,
  { prefix, ...place }: DataPlace & { readonly prefix: string },
): Promise<void> {
  const { conflicts, count } = await onNode(context, {
    place,
    work: (node) =>
      node.call(replicaMethods.conflicts, { prefix: bytesFromText(prefix), limit: 0 }),
  });
  const rows = conflicts.map((conflict) => [
    cellOf(conflict.key),
    conflict.kind,
    conflict.isDeletion ? "(deletion)" : cellOf(conflict.value),
    plain(conflict.cluster),
    timeOf(conflict) ?? "",
    plain(conflict.winner),
  ]);
  const table = tableFromRows(["key", "kind", "value", "written in", "at", "winner"], rows);
  const more = count > rows.length ? `\nand ${count - rows.length} older ones` : "";
  context.output.answer({
    json: { count, conflicts: conflicts.map(conflictJson) },
    text: count === 0 ? "No conflicts are recorded." : table + more,
  });
}

function conflictJson(conflict: etcd.Conflict): Json {
  const { key, value, writtenAtMs: _, ...rest } = conflict;
  const written = conflict.isDeletion ? {} : bytesJson("value", value);
  return { ...bytesJson("key", key), ...written, ...rest, writtenAt: timeOf(conflict) };
}

function timeOf({ writtenAtMs }: etcd.Conflict): string | null {
  return writtenAtMs === 0 ? null : new Date(writtenAtMs).toJSON();
}

function cellOf(bytes: Uint8Array): string {
  const text = plain(shown(bytes));
  return text.length > cellCharactersMax ? `${text.slice(0, cellCharactersMax - 1)}…` : text;
}
