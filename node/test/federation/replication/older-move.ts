import type { etcd } from "@pyralog/chain/codec";
import { assignedTo, shardCommandWire } from "#cluster/replicas";
import { latin1FromBytes } from "@pyralog/chain/base";
import type { Federation } from "./a-federation.ts";

/** Moves a prefix as the root c0 did before shards were unified, and waits until all know of it. */
export async function moveAsBefore(
  { c0, sites, until }: Federation,
  { prefix, shard }: Pick<etcd.ShardRequest, "prefix" | "shard">,
): Promise<void> {
  const { self, map: old } = c0.replicator.sharding.described;
  const [number, from] = [old.version + 1, assignedTo(old, latin1FromBytes(prefix))];
  const move = { number, prefix, span: undefined, from, to: `id-${shard}`, failure: "" };
  const map = { ...old, version: number, move };
  await c0.command({ shard: { ...shardCommandWire.empty(), self, map } });
  await until(() => sites.every((site) => site.replicator.sharding.described.map.version > number));
}
