/** Gives a query's shards one revision, unless it names one for a shard. */
import type { etcd } from "@pyralog/chain/codec";
import type { KeyRange } from "#cluster/mvcc";
import type { ClusterHandler } from "../cluster-handler.ts";

interface Asked {
  /** A home's id is empty for this shard. */
  readonly pieces: readonly {
    readonly range: KeyRange;
    readonly home: { readonly id: string; readonly name: string };
  }[];
  readonly revisions: readonly etcd.ShardRevision[];
}

/** The revisions to read at, which are then final on every shard. @throws ClusterError */
export async function withCommonRevision(
  { backend, replicator }: ClusterHandler,
  { pieces, revisions }: Asked,
): Promise<readonly etcd.ShardRevision[]> {
  const { shards } = backend.machine.replicas.routes;
  const own = pieces.filter(({ home }) => home.id === "" || shards.get(home.id) !== undefined);
  if (replicator === undefined || !shards.isUnified || own.length === 0) return revisions;
  const { reads } = replicator.sharding;
  const names = [...new Set(own.map(({ home }) => home.name))];
  const first = revisions.find(({ shard }) => shard === "" && revisions.length === 1);
  const isForAll = first !== undefined && own.length === pieces.length;
  const given =
    isForAll && (names.length === 1 || reads.isCommon(first.revision))
      ? names.map((shard) => ({ shard, revision: first.revision }))
      : revisions;
  const named = given.filter(({ shard }) => names.includes(shard));
  const unnamed = names.filter((name) => named.every(({ shard }) => shard !== name));
  const ranges = own.map(({ range }) => range);
  const present = unnamed.length > 0 ? (await reads.snapshot(ranges)).revision : 0;
  if (names.length > 1 || named.length > 0) {
    await reads.settle(ranges, Math.max(present, ...named.map(({ revision }) => Number(revision))));
  }
  return [...given, ...unnamed.map((shard) => ({ shard, revision: BigInt(present) }))];
}
