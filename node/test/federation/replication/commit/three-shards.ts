/** Three unified shards: c1 has /p/b and /p/f, c2 has /p/d, and the root c0 the rest. */
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { federated, keyOf, putOf, type Federation, type Site } from "../a-federation.ts";

type Action = Parameters<Site["replicator"]["sharding"]["administer"]>[0];

export function administer(
  site: Site,
  { action, ...request }: { readonly action: Action } & Partial<etcd.ShardRequest>,
): Promise<etcd.ShardsResponse> {
  const whole = { ...etcd.shardRequestWire.empty(), ...request };
  return site.replicator.sharding.administer(action, whole);
}

export function threeShards(test: (federation: Federation) => Promise<void>): () => Promise<void> {
  return federated(async (federation) => {
    const { c0, c1, c2, sites, until } = federation;
    for (const site of [c1, c2]) {
      await site.replicator.sharding.join("c0");
      await administer(c0, { action: "add", shard: site.name });
    }
    await until(() => sites.every(({ replicator }) => replicator.sharding.links.shards.isUnified));
    for (const [name, shard] of Object.entries({ b: "c1", d: "c2", f: "c1" })) {
      await administer(c0, { action: "move", shard, prefix: bytesFromText(`/p/${name}`) });
    }
    await test(federation);
  });
}

const none = etcd.requestOpWire.empty();

/** `a` is one key, and `a-c` a range. */
export function keysOf(text: string): Pick<etcd.RangeRequest, "key" | "rangeEnd"> {
  const [from = "", to] = text.split("-");
  return { key: keyOf(from), rangeEnd: to === undefined ? new Uint8Array() : keyOf(to) };
}

export function put(record: string, more: Partial<etcd.PutRequest> = {}): etcd.RequestOp {
  return { ...none, requestPut: { ...putOf(record), ...more } };
}

export function get(keys: string, more: Partial<etcd.RangeRequest> = {}): etcd.RequestOp {
  return { ...none, requestRange: { ...etcd.rangeRequestWire.empty(), ...keysOf(keys), ...more } };
}

export function del(keys: string, prevKv = false): etcd.RequestOp {
  return { ...none, requestDeleteRange: { ...keysOf(keys), prevKv } };
}
