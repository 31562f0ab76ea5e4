/** Lists the other shards, which the records of one node lack. */
import { etcd } from "@pyralog/chain/codec";
import { GrpcError, type GrpcClient } from "@pyralog/grpc";

const mapMethod = {
  path: "/pyralog.cluster.v1.Shards/Map",
  request: etcd.shardMapRequestWire,
  response: etcd.shardsResponseWire,
};
const unimplemented = 12;

export interface OtherShards {
  readonly otherShards: readonly string[];
  readonly isUnifiedRoot: boolean;
}

export function otherShardsIn({
  map,
  self,
}: Pick<etcd.ShardsResponse, "map" | "self">): OtherShards {
  return {
    otherShards: map.shards.filter(({ id }) => id !== self).map(({ name }) => name),
    isUnifiedRoot: map.isUnified && map.shards[0]?.id === self,
  };
}

/** Returns no shards if the node is too old to know them. */
export function askOtherShards(client: GrpcClient): Promise<OtherShards> {
  return client.call(mapMethod, {}).then(otherShardsIn, (error: unknown) => {
    if (!(error instanceof GrpcError) || error.status !== unimplemented) throw error;
    return { otherShards: [], isUnifiedRoot: false };
  });
}
