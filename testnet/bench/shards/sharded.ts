/** A local network of shards with one node each, and without a chain. */
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { framed } from "@pyralog/grpc";
import { DataNode, shardMethods } from "@pyralog/sdk/data";
import { Client } from "../cluster/client.ts";
import { startLocal, type Shape } from "../network/local.ts";

export interface Sharded {
  readonly pids: readonly number[];
  /** A client of the node of that shard; 0 is the root. */
  clientOf(shard: number): Client;
  move(prefix: string, shard: string): Promise<void>;
  stop(): Promise<void>;
}

export const isSmall: boolean = process.argv.includes("--small");
export const paths = { put: "/etcdserverpb.KV/Put", txn: "/etcdserverpb.KV/Txn" } as const;

const value = new Uint8Array(100).fill(7);

export async function startSharded(
  shape: Pick<Shape, "basePort" | "root"> & { readonly shards: number },
): Promise<Sharded> {
  const flags = ["--mode", "federated", "--shards", String(shape.shards)];
  const local = await startLocal({}, { ...shape, clusters: 1, nodes: 1, flags });
  const root = new DataNode(local.nodes[0]?.etcd ?? "");
  const clients: Client[] = [];
  return {
    pids: local.nodes.map(({ pid }) => pid),
    clientOf(shard) {
      const client = new Client([`http://${local.nodes[shard]?.etcd}`]);
      clients.push(client);
      return client;
    },
    async move(prefix, shard) {
      const request = { ...etcd.shardRequestWire.empty(), prefix: bytesFromText(prefix), shard };
      await root.call(shardMethods.move, request);
    },
    stop() {
      for (const client of [root, ...clients]) client.close();
      return local.stop();
    },
  };
}

export function putFrame(key: string): Uint8Array {
  return framed(etcd.putRequestWire.encode(putOf(key)));
}

export function txnFrame(keys: readonly string[]): Uint8Array {
  const success = keys.map((key) => ({ ...etcd.requestOpWire.empty(), requestPut: putOf(key) }));
  return framed(etcd.txnRequestWire.encode({ ...etcd.txnRequestWire.empty(), success }));
}

/** Resolves with the milliseconds that the call took, with its retries. */
export async function timeCall(
  client: Client,
  { path, frame }: { readonly path: string; readonly frame: Uint8Array },
): Promise<number> {
  const startMs = performance.now();
  await client.callAll({ path, count: 1, inFlight: 1, request: () => frame });
  return performance.now() - startMs;
}

function putOf(key: string): etcd.PutRequest {
  return { ...etcd.putRequestWire.empty(), key: bytesFromText(key), value };
}
