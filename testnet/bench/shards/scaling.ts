/** Measures the busiest node's CPU and storage with 1, 2 and 3 shards under the same writes. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { dataMethods, DataNode, NearestNode, shardMethods, ShardRouter } from "@pyralog/sdk/data";
import { Session } from "#processes";
import type { Figure } from "../measure.ts";

const writes = process.argv.includes("--small") ? 3_000 : 90_000;
const [prefixes, writersPerShard, basePort] = [6, 64, 36_656];
const value = new Uint8Array(256);
const microsPerTick = 10_000;

interface Cost {
  readonly micros: number;
  readonly bytes: number;
}

export async function measureScaling(report: (figure: Figure) => void): Promise<void> {
  let unsharded: Cost | undefined;
  for (const shards of [1, 2, 3]) {
    const cost = await measure(shards);
    const base = (unsharded ??= cost);
    const compared = (name: keyof Cost): string =>
      `${(cost[name] / base[name]).toFixed(2)} of unsharded; at most ${(1.25 / shards).toFixed(2)}`;
    const figure = `shards: ${shards}, busiest node`;
    report({
      figure: `${figure}, per write`,
      value: cost.micros,
      unit: "µs CPU",
      compared: compared("micros"),
    });
    report({
      figure: `${figure}, stored`,
      value: cost.bytes / 1e6,
      unit: "MB",
      compared: compared("bytes"),
    });
  }
}

async function measure(shards: number): Promise<Cost> {
  const home = mkdtempSync(join(tmpdir(), "pyralog-bench-"));
  const shape = { mode: "federated", clusters: 1, reset: false, genesisPatch: undefined } as const;
  const session = await Session.start({
    ...shape,
    shards,
    home,
    basePort,
    exited: () => undefined,
  });
  try {
    await session.ready();
    const { clusters, shards: others = [] } = session.network();
    const nodes = [...clusters, ...others].flatMap((cluster) => cluster.nodes);
    const access = { endpoints: [nodes[0]?.etcd ?? ""], timeoutMs: 30_000, reconsiderMs: Infinity };
    const root = new NearestNode(access);
    for (let index = 0; index < prefixes; index++) {
      if (index % shards === 0) continue;
      const request = {
        ...etcd.shardRequestWire.empty(),
        prefix: bytesFromText(`/p${index}/`),
        shard: `s${index % shards}`,
      };
      await root.call(shardMethods.move, { request, repeatable: true });
    }
    const router = new ShardRouter(root, access);
    await router.refresh();
    // Warm every node up equally, or JIT compilation would weigh most where a node has few writes.
    await write(router, { count: (writes * 2 * shards) / 3, shards, folder: "warm" });
    const before = nodes.map(({ pid }) => cpuMicrosOf(pid));
    const stored = await Promise.all(nodes.map((node) => bytesAt(node.etcd)));
    await write(router, { count: writes, shards, folder: "timed" });
    const spent = nodes.map(({ pid }, index) => cpuMicrosOf(pid) - (before[index] ?? 0));
    const grown = nodes.map(
      async (node, index) => (await bytesAt(node.etcd)) - (stored[index] ?? 0),
    );
    router.close();
    return { micros: Math.max(...spent) / writes, bytes: Math.max(...(await Promise.all(grown))) };
  } finally {
    await session.stop();
    rmSync(home, { recursive: true, force: true });
  }
}

/** One shard after the other, so that each batches as it would on a machine of its own. */
async function write(
  router: ShardRouter,
  { count, shards, folder }: { count: number; shards: number; folder: string },
): Promise<void> {
  for (let shard = 0; shard < shards; shard++) {
    let next = shard;
    const writers = Array.from({ length: writersPerShard }, async () => {
      while (next < count) {
        const key = bytesFromText(`/p${next % prefixes}/${folder}/${next}`);
        next += shards;
        const request = { ...etcd.putRequestWire.empty(), key, value };
        await router.call(dataMethods.put, { request, repeatable: true });
      }
    });
    await Promise.all(writers);
  }
}

async function bytesAt(address: string): Promise<number> {
  const node = new DataNode(address);
  return Number((await node.call(dataMethods.status, {}).finally(() => node.close())).dbSizeInUse);
}

function cpuMicrosOf(pid: number | null): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1)?.split(" ") ?? [];
  return (Number(fields[11]) + Number(fields[12])) * microsPerTick;
}
