/** The shard map and its moves, as text and as JSON. */
import { emptyBytes, equalBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { shown } from "@pyralog/sdk/data";

/** `end` is exclusive, and null for no bound. */
type RangeJson = {
  readonly start: string;
  readonly end: string | null;
};

type ShardJson = {
  readonly name: string;
  readonly id: string;
  readonly root: boolean;
  readonly prefixes: readonly string[];
  /** They take precedence over any shard's prefixes. */
  readonly ranges: readonly RangeJson[];
  readonly endpoints: readonly string[];
};

type Move = Pick<etcd.ShardMove, "span" | "from" | "to"> & { readonly prefix?: Uint8Array };

export type MoveJson = {
  /** Null unless the keys are those of a prefix. */
  readonly prefix: string | null;
  readonly from: string;
  readonly to: string;
  readonly range: RangeJson;
};

export function shardsJson({ shards, assignments, ranges }: etcd.ShardMap): readonly ShardJson[] {
  return shards.map(({ id, name, endpoints }, index) => ({
    name,
    id,
    root: index === 0,
    prefixes: assignments.filter(({ shard }) => shard === id).map((one) => shown(one.prefix)),
    ranges: ranges.filter(({ shard }) => shard === id).map((one) => rangeJson(one)),
    endpoints,
  }));
}

export function moveJson(map: etcd.ShardMap, move: Move): MoveJson {
  const { prefix = emptyBytes, span = { key: prefix, end: endOfPrefix(prefix) } } = move;
  const isPrefix = span.key.length > 0 && equalBytes(span.end, endOfPrefix(span.key));
  const [from, to] = [nameIn(map, move.from), nameIn(map, move.to)];
  return { prefix: isPrefix ? shown(span.key) : null, from, to, range: rangeJson(span) };
}

export function describeMove(
  map: etcd.ShardMap,
  move: etcd.ShardMove & Pick<etcd.ShardsResponse, "progress">,
): string {
  const { prefix, range, from, to } = moveJson(map, move);
  const moving = `${prefix ?? rangeText(range)} is moving from ${from} to ${to}`;
  if (move.failure !== "") return `${moving}, and being cancelled: ${move.failure}`;
  const { keys = 0, copiedKeys = 0, copiedBytes = 0 } = move.progress ?? {};
  if (keys === 0) return `${moving}.`;
  const percent = Math.min(100, Math.floor((100 * copiedKeys) / keys));
  const megabytes = (copiedBytes / 1e6).toFixed(1);
  return `${moving}: ${copiedKeys} of ${keys} keys copied (${percent}%), ${megabytes} MB.`;
}

export function rangeText({ start, end }: RangeJson): string {
  return `[${start}, ${end ?? ""})`;
}

export function nameIn({ shards }: etcd.ShardMap, id: string): string {
  return shards.find((shard) => shard.id === id)?.name ?? id;
}

function rangeJson({ key, end }: etcd.KeySpan): RangeJson {
  return { start: shown(key), end: end.length === 0 ? null : shown(end) };
}

function endOfPrefix(prefix: Uint8Array): Uint8Array {
  const last = prefix.findLastIndex((byte) => byte < 0xff);
  return prefix.slice(0, last + 1).map((byte, at) => (at === last ? byte + 1 : byte));
}
