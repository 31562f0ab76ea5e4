import { latin1FromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";

/** Finds a key's shard, by its index in the map. Keys are Latin-1 text, which sorts like bytes. */
export function ownersOf({ shards, assignments, ranges }: etcd.ShardMap): (key: string) => number {
  const indexes = new Map(shards.map(({ id }, index) => [id, index]));
  const byPrefix = new Map(assignments.map((one) => [latin1FromBytes(one.prefix), one.shard]));
  const lengths = [...new Set(assignments.map(({ prefix }) => prefix.length))].toSorted(
    (a, b) => b - a,
  );
  const sorted = ranges.map(({ key, end, shard }) => ({
    from: latin1FromBytes(key),
    to: latin1FromBytes(end),
    shard,
  }));
  return (key) => {
    let [low, high] = [0, sorted.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((sorted[middle]?.from ?? "") <= key) low = middle + 1;
      else high = middle;
    }
    const range = sorted[low - 1];
    let shard =
      range !== undefined && (range.to === "" || key < range.to) ? range.shard : undefined;
    for (const length of lengths) shard ??= byPrefix.get(key.slice(0, length));
    return indexes.get(shard ?? "") ?? 0;
  };
}
