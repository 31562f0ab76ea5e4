/** What the commands of the history share. */
import { bytesFromText, hexFromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import type { JsonObject } from "@pyralog/chain/types";
import { usage } from "@pyralog/sdk/context";
import { bytesJson, historyPortOf, onNode, shown, type DataPlace } from "@pyralog/sdk/data";
import { authorOf, type HistoryPort } from "@pyralog/sdk/history-log";
import { plain } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";

export function onHistory<Value>(
  context: Context,
  given: {
    readonly place: DataPlace;
    readonly needs: string;
    readonly work: (port: HistoryPort) => Promise<Value>;
  },
): Promise<Value> {
  return onNode(context, {
    ...given,
    work: (_, connection) => given.work(historyPortOf(connection)),
  });
}

export function keyFrom(text: string): Uint8Array {
  if (text === "") throw usage("the key or prefix is empty");
  return bytesFromText(text);
}

/** Zero if the flag is absent. */
export function countFrom(flag: string, text: string | undefined): number {
  if (text === undefined) return 0;
  if (/^[1-9]\d{0,15}$/.test(text) && Number.isSafeInteger(Number(text))) return Number(text);
  throw usage(`${flag} is a positive whole number`);
}

export function entriesText(count: number): string {
  return `${count.toLocaleString("en-US")} ${count === 1 ? "entry" : "entries"}`;
}

export function logJson({
  id,
  prefix,
  size,
  root,
  state,
  bytes,
  shard,
}: etcd.HistoryLog): JsonObject {
  const named = { id: hexFromBytes(id), ...bytesJson("prefix", prefix) };
  return { ...named, size, root: hexFromBytes(root), state, bytes, shard };
}

export function changeJson(record: etcd.HistoryRecord): JsonObject {
  const { kind, key, revision, timeMs, origin, source, user } = record.entry;
  return {
    index: record.index,
    kind,
    ...bytesJson("key", key),
    revision: String(revision),
    time: timeText(timeMs),
    origin,
    source,
    user,
    ...(hasValue(record) && bytesJson("value", record.value)),
    isErased: record.salt.length === 0,
  };
}

/** On one line, so that no value can pass for another change. */
export function changeText(record: etcd.HistoryRecord, missing = "erased"): string {
  const { entry } = record;
  const value = hasValue(record)
    ? ` = ${shown(record.value)}`
    : isPut(entry)
      ? ` (${missing})`
      : "";
  const change = `${entry.kind} ${shown(entry.key)}${value}`;
  return plain(
    `revision ${entry.revision}  ${timeText(entry.timeMs)}  ${authorOf(entry)}  ${change}`,
  );
}

function timeText(timeMs: number): string {
  const time = new Date(timeMs);
  return Number.isNaN(time.getTime()) ? `${timeMs} ms` : time.toISOString();
}

function hasValue({ entry, salt }: etcd.HistoryRecord): boolean {
  return isPut(entry) && salt.length > 0;
}

function isPut({ kind }: etcd.HistoryEntry): boolean {
  return kind === "put" || kind === "existing";
}
