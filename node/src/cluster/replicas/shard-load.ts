/** Measures the prefixes of this shard, for `shard list`. */
import { bytesFromLatin1, latin1FromBytes, type Work } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { endless, isInside, type KeyRange } from "#cluster/mvcc";
import { isOverlapping, rootRange } from "./assignments.ts";
import { eachKey, type Context } from "./context.ts";
import { replicaLimits } from "./limits.ts";
import { rangeOfPrefix } from "./replica.ts";

export interface Measuring {
  readonly written: ReadonlyMap<string, number>;
  readonly copies: readonly KeyRange[];
}

type Load = { -readonly [Name in keyof etcd.PrefixLoad]: etcd.PrefixLoad[Name] };

/**
 * `written` counts the writes of each key during a sample. `copies` are left out.
 * @yields between batches of keys
 */
export function* measureShard(
  context: Context,
  { written, copies }: Measuring,
): Work<readonly etcd.PrefixLoad[]> {
  const { routes } = context;
  const { shards } = routes;
  const loads = new Map<string, Load>();
  const loadOf = (prefix: string): Load => {
    const known = loads.get(prefix);
    if (known !== undefined) return known;
    const range = rangeOfPrefix(prefix);
    const isWhole = shards.piecesOf(range).length <= 1 && routes.overlapping(range).length === 0;
    const isMovable = !isOverlapping(range, rootRange) && isWhole;
    const load = { prefix: bytesFromLatin1(prefix), keys: 0, bytes: 0, writes: 0, isMovable };
    loads.set(prefix, load);
    return load;
  };
  const loadAt = (key: string): Load => {
    const assigned = shards.prefixOf(key);
    if (assigned !== "") return loadOf(assigned);
    const directory = key.slice(0, key.indexOf("/", 1) + 1);
    const hasRoom =
      loads.size < replicaLimits.shardPrefixesMax &&
      directory.length <= replicaLimits.prefixBytesMax;
    return loadOf(hasRoom || loads.has(directory) ? directory : "");
  };
  for (const { prefix, shard } of shards.state.map.assignments) {
    if (shard === shards.state.self) loadOf(latin1FromBytes(prefix));
  }
  yield* eachKey(context, {
    range: { from: "", to: endless },
    visit({ history: { key }, bytes }) {
      if (copies.some((range) => isInside(range, key))) return;
      const load = loadAt(key);
      load.keys++;
      load.bytes += bytes;
    },
  });
  for (const [key, writes] of written) loadAt(key).writes += writes;
  return [...loads.values()];
}
