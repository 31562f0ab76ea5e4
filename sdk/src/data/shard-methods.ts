/** The shard map and its administration (pyralog.cluster.v1.Shards). */
import { etcd } from "@pyralog/chain/codec";
import { ClientError } from "#client";
import type { DataNode, Method } from "./grpc.ts";
import { discoveryMethods } from "./replica-methods.ts";

const [path, response] = ["pyralog.cluster.v1.Shards/", etcd.shardsResponseWire];
const [changeMsMax, moveMsMax] = [90_000, 24 * 3_600_000];

export const shardMethods = {
  map: { path: `${path}Map`, request: etcd.shardMapRequestWire, response },
  join: {
    path: `${path}Join`,
    request: etcd.shardJoinRequestWire,
    response,
    answerMsMax: changeMsMax,
  },
  list: administered("List", changeMsMax),
  add: administered("Add", changeMsMax),
  remove: administered("Remove", changeMsMax),
  skip: administered("Skip", changeMsMax),
  balance: administered("Balance", changeMsMax),
  progress: administered("Progress", changeMsMax),
  cancel: administered("Cancel", changeMsMax),
  drain: administered("Remove", moveMsMax),
  move: administered("Move", moveMsMax),
};

function administered(
  name: string,
  answerMsMax: number,
): Method<etcd.ShardRequest, etcd.ShardsResponse> {
  return { path: path + name, request: etcd.shardRequestWire, response, answerMsMax };
}

/** Makes the empty cluster of `added` a shard of the cluster of `node`. Safe to repeat. */
export async function enrolShard(node: DataNode, added: DataNode): Promise<etcd.ShardsResponse> {
  const [known, shard] = await Promise.all([clusterOf(node), clusterOf(added)]);
  if (shard.chainId !== "") {
    const message = `${shard.name} runs a chain; a shard is a cluster in the mode federated`;
    throw new ClientError({ code: "DATA_REFUSED", message });
  }
  const [root = known] = (await node.call(shardMethods.map, {})).map.shards;
  await Promise.all([introduce(added, known), introduce(node, shard)]);
  await added.call(shardMethods.join, { root: root.id });
  return node.call(shardMethods.add, { ...etcd.shardRequestWire.empty(), shard: shard.id });
}

async function clusterOf(node: DataNode): Promise<etcd.KnownCluster> {
  const self = (await node.call(discoveryMethods.list, {})).clusters.find(({ isSelf }) => isSelf);
  if (self !== undefined) return self;
  const message = `the cluster at ${node.address} has no identity yet; try again`;
  throw new ClientError({ code: "ANSWER_MALFORMED", message });
}

/** Adds one cluster as a discovery seed of another, unless it is known there already. */
async function introduce(node: DataNode, { id, nodes }: etcd.KnownCluster): Promise<void> {
  const { clusters } = await node.call(discoveryMethods.list, {});
  const member = nodes.find(({ isReachable }) => isReachable);
  if (member === undefined || clusters.some((cluster) => cluster.id === id)) return;
  await node.call(discoveryMethods.addSeed, { seed: `${member.id}@${member.address}` });
}
