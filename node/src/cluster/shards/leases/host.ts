/** What shared leases need to know of their shard. */
import { endless, type KeyRange } from "#cluster/mvcc";
import type { ShardHost } from "../shard-part.ts";

export interface ShardPlace {
  readonly self: string;
  readonly mapVersion: number;
  /** The ids of all shards in the map, the root's first. */
  readonly shards: readonly string[];
}

export function placeOf({ replicas }: ShardHost): ShardPlace {
  const { self, map } = replicas.routes.shards.state;
  return { self, mapVersion: map.version, shards: map.shards.map(({ id }) => id) };
}

/** The ranges in which this shard orders the writes, and so can have leased keys; in order. */
export function ownRanges({ replicas: { routes } }: ShardHost): readonly KeyRange[] {
  const ranges: KeyRange[] = [];
  for (const { range, shard } of routes.shards.piecesOf({ from: "", to: endless })) {
    if (shard.id !== routes.shards.state.self) continue;
    let { from } = range;
    for (const replica of routes.overlapping(range).filter(({ isServing }) => !isServing)) {
      ranges.push({ from, to: replica.range.from });
      from = replica.range.to;
    }
    ranges.push({ from, to: range.to });
  }
  return ranges.filter(({ from, to }) => from < to);
}

/** The range that this shard has handed over in a move that has not ended. */
export function releasedRange({ replicas }: ShardHost): KeyRange | undefined {
  const { shards } = replicas.routes;
  const { map, self } = shards.state;
  return shards.isHandedOver && map.move?.from === self ? shards.movingRange : undefined;
}
