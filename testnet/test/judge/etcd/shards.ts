/** Three shards whose boundaries cut through the cases' prefixes, and their revisions as etcd's. */
import assert from "node:assert/strict";
import { PassThrough } from "node:stream";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { GrpcClient } from "@pyralog/grpc";
import { dataMethods, DataNode, shardMethods } from "@pyralog/sdk/data";
import { aHome, removeHome, startLocalNetwork } from "../../e2e/a-local-network.ts";
import type { OurSide, Revisions } from "./side.ts";

/** Each end cuts through a prefix. The root keeps the keys in between. */
const ranges = [
  ["c/a", "d/c", "s2"],
  ["d/f", "k/b", "s1"],
  ["k/d", "l/b", "s2"],
  ["mirror/b", "p/f", "s1"],
  ["r/c", "t/b", "s2"],
  ["t/d", "turns/b/", "s1"],
  ["turns/d", "w/b/", "s2"],
  ["w/key", "zz/b", "s1"],
] as const;

/** `endpoint` is the root's, and `shardEndpoint` that of s1. */
export async function startShards(): Promise<OurSide & { readonly shardEndpoint: string }> {
  const home = aHome();
  const args = ["--mode=federated", "--shards=3"];
  const network = await startLocalNetwork({ home, clusters: 1, args, isCacheTiny: true });
  const endpoint = network.ready.clusters[0]?.nodes[0]?.etcd ?? "";
  const shardEndpoint = network.ready.shards?.[0]?.nodes[0]?.etcd ?? "";
  const root = new DataNode(endpoint);
  let revisions: RevisionOrder | undefined;
  const stop = async (): Promise<void> => {
    revisions?.close();
    await network.stop();
    removeHome(home);
  };
  try {
    for (const [key, end, shard] of ranges) {
      const span = { key: bytesFromText(key), end: bytesFromText(end) };
      await root.call(shardMethods.move, { ...etcd.shardRequestWire.empty(), shard, span });
    }
    revisions = new RevisionOrder(endpoint);
    await revisions.catchUp();
  } catch (error) {
    await stop();
    throw error;
  } finally {
    root.close();
  }
  return { name: "ours", endpoint, shardEndpoint, network, revisions, stop };
}

/** Numbers the writes in the order in which a watch of all keys delivers them, as etcd would. */
class RevisionOrder implements Revisions {
  /** Ours for etcd's 1, 2 and so on. */
  readonly #written = [1n];
  readonly #client: GrpcClient;
  readonly #requests = new PassThrough({ objectMode: true });
  readonly #responses: AsyncGenerator<etcd.WatchResponse>;
  #caughtUp = Promise.resolve();

  constructor(endpoint: string) {
    this.#client = new GrpcClient({ url: `http://${endpoint}` });
    const all = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0), startRevision: 1n };
    const createRequest = { ...etcd.watchCreateRequestWire.empty(), ...all };
    this.#requests.write({ ...etcd.watchRequestWire.empty(), createRequest });
    const call = { requests: this.#requests, signal: new AbortController().signal };
    this.#responses = this.#client.stream(
      { ...dataMethods.watch, path: "/etcdserverpb.Watch/Watch" },
      call,
    );
  }

  catchUp(): Promise<void> {
    return (this.#caughtUp = this.#caughtUp.then(() => this.#readToProgress()));
  }

  fromEtcd(revision: bigint): bigint {
    return this.#written[Number(revision) - 1] ?? revision * 2n ** 20n;
  }

  toEtcd(revision: bigint): bigint {
    return BigInt(this.#written.findLastIndex((one) => one <= revision) + 1);
  }

  close(): void {
    this.#requests.end();
    this.#client.close();
  }

  async #readToProgress(): Promise<void> {
    this.#requests.write({ ...etcd.watchRequestWire.empty(), progressRequest: {} });
    for (;;) {
      const { value, done } = await this.#responses.next();
      assert.ok(done !== true && !value.canceled, "the watch of all keys goes on");
      if (value.events.length === 0 && !value.created) return;
      for (const { kv } of value.events) {
        const [revision, last] = [kv?.modRevision ?? 0n, this.#written.at(-1) ?? 0n];
        assert.ok(revision >= last, "events come in order");
        if (revision > last) this.#written.push(revision);
      }
    }
  }
}
