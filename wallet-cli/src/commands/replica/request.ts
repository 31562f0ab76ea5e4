/** Builds a request to add a replica from command-line options or a topology file. */
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { durations, quantityFrom, usage } from "@pyralog/sdk/context";

export const modes: ReadonlyMap<string, number> = new Map([
  ["active-passive", etcd.replicaMode.activePassive],
  ["active-active", etcd.replicaMode.activeActive],
  ["remote", etcd.replicaMode.remote],
]);

export const types: ReadonlyMap<string, number> = new Map([
  ["lww", etcd.replicaType.lww],
  ["multi-value", etcd.replicaType.multiValue],
  ["counter", etcd.replicaType.counter],
  ["set", etcd.replicaType.set],
]);

export interface ReplicaWords {
  readonly prefix: string;
  readonly mode: string;
  readonly type?: string | undefined;
  readonly home?: string | undefined;
  readonly quota?: string | undefined;
  readonly maxSkew?: string | undefined;
  readonly evictAfter?: string | undefined;
}

const sizes = {
  units: new Map([
    ["", 1],
    ["B", 1],
    ...["kB", "MB", "GB", "TB"].map((unit, index) => [unit, 1000 ** (index + 1)] as const),
    ...["KiB", "MiB", "GiB", "TiB"].map((unit, index) => [unit, 1024 ** (index + 1)] as const),
  ]),
  example: "a size such as 500MB or 2GiB",
};

/** The request has no peers yet. @throws CommandError `USAGE` */
export function addRequestFrom(words: ReplicaWords): etcd.ReplicaAddRequest {
  const { prefix, mode, type = "lww", home = "" } = words;
  const request = {
    ...etcd.replicaAddRequestWire.empty(),
    prefix: prefixFrom(prefix),
    mode: chosen(mode, { name: "mode", among: modes }),
    type: chosen(type, { name: "type", among: types }),
    home,
    quotaBytes: quantityFrom(words.quota, sizes),
    skewMsMax: quantityFrom(words.maxSkew, durations),
    evictAfterMs: quantityFrom(words.evictAfter, durations),
  };
  const isActive = mode === "active-active";
  if (isActive && home !== "") throw usage("an active-active prefix has no home; leave it out");
  if (!isActive && type !== "lww") throw usage(`the type ${type} needs the mode active-active`);
  return request;
}

export function prefixFrom(text: string): Uint8Array {
  if (text !== "") return bytesFromText(text);
  throw usage("the prefix is empty; write one such as /orders/");
}

export function wordFor(value: number, among: ReadonlyMap<string, number>): string {
  return [...among].find(([, known]) => known === value)?.[0] ?? "unknown";
}

function chosen(
  word: string,
  { name, among }: { readonly name: string; readonly among: ReadonlyMap<string, number> },
): number {
  const value = among.get(word);
  if (value !== undefined) return value;
  throw usage(`"${word.slice(0, 40)}" is no ${name}; write one of ${[...among.keys()].join(", ")}`);
}
