/** `pyralog data put | get | watch`: basic access to a cluster's records. */
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { CommandError } from "@pyralog/sdk/context";
import {
  bytesJson,
  dataMethods,
  onNode,
  rangeOf,
  shown,
  type DataNode,
  type DataPlace,
  type Keys,
} from "@pyralog/sdk/data";
import type { Result } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";
import { isDryRun } from "./on-node.ts";

export async function putRecord(
  context: Context,
  { key, value, ...place }: DataPlace & { readonly key: string; readonly value: string },
): Promise<void> {
  if (isDryRun(context, `store ${key}`)) return;
  const pair = { key: bytesFromText(key), value: bytesFromText(value) };
  const request = { ...etcd.putRequestWire.empty(), ...pair };
  const work = (node: DataNode): Promise<etcd.PutResponse> => node.call(dataMethods.put, request);
  const { header } = await onNode(context, { place, work });
  const revision = String(header?.revision ?? 0n);
  context.output.answer({
    json: { key, revision },
    text: `${key} is stored (revision ${revision})`,
  });
}

export async function getRecords(context: Context, keys: Keys & DataPlace): Promise<void> {
  const request = { ...etcd.rangeRequestWire.empty(), ...rangeOf(keys) };
  const { kvs } = await onNode(context, {
    place: keys,
    work: (node) => node.call(dataMethods.range, request),
  });
  const [only] = kvs;
  if (keys.isPrefix) {
    const text = kvs.map((record) => `${shown(record.key)} = ${shown(record.value)}`).join("\n");
    context.output.answer({ json: { records: kvs.map(recordJson) }, text });
  } else if (only === undefined) {
    throw new CommandError({
      code: "KEY_UNKNOWN",
      message: `there is no key ${keys.key}; \`pyralog data get "" --prefix\` lists all`,
    });
  } else context.output.answer({ json: recordJson(only), text: shown(only.value) });
}

/** Runs until interrupted, printing one line (with `--json`, one object) per change. */
export async function watchRecords(context: Context, keys: Keys & DataPlace): Promise<void> {
  const createRequest = { ...etcd.watchCreateRequestWire.empty(), ...rangeOf(keys) };
  const request = { ...etcd.watchRequestWire.empty(), createRequest };
  const work = async (node: DataNode): Promise<void> => {
    context.output.say(`Watching ${keys.key}${keys.isPrefix ? "…" : ""} until Ctrl-C.`);
    for await (const { events } of node.follow(dataMethods.watch, request)) {
      for (const event of events) context.output.tell(changeOf(event));
    }
  };
  await onNode(context, { place: keys, work });
}

function changeOf({ type, kv = etcd.keyValueWire.empty() }: etcd.Event): Result {
  const isDeletion = type === etcd.eventType.delete;
  return {
    json: { change: isDeletion ? "delete" : "put", ...recordJson(kv) },
    text: isDeletion ? `${shown(kv.key)} deleted` : `${shown(kv.key)} = ${shown(kv.value)}`,
  };
}

export function recordJson(record: etcd.KeyValue): Readonly<Record<string, string>> {
  const { key, value, createRevision, modRevision, version } = record;
  return {
    ...bytesJson("key", key),
    ...bytesJson("value", value),
    createRevision: String(createRevision),
    modRevision: String(modRevision),
    version: String(version),
  };
}
