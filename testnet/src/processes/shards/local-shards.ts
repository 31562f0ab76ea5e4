/** The shards of a local network besides its root, c0: clusters `s1`, `s2`… without a chain. */
import { existsSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { NetworkError } from "../network-error.ts";
import type { NetworkCluster } from "../network-file.ts";
import {
  isShardNode,
  metricsUrl,
  planNamed,
  portsOfBlock,
  postgresUrl,
  type NodeWithPeer,
} from "../plan.ts";
import { planHomes, writeHomes } from "../planned-homes.ts";
import { findPorts, withFreePorts } from "../ports.ts";
import type { NodeReport } from "../supervisor.ts";

interface Wanted {
  readonly home: string;
  /** The number of shards, including the root. Defaults to the existing number. */
  readonly shards?: number | undefined;
  readonly nodesPerCluster: number;
  readonly mode: string;
  /** The first port after those of the clusters' nodes. */
  readonly basePort: number;
}

/** Ports are reserved for this many nodes added later. */
const spareNodes = 8;
const enrolledName = "enrolled";

export function clearShards(home: string): void {
  for (const name of namesIn(home)) rmSync(join(home, name), { recursive: true });
}

/** Makes the homes that are missing. @throws NetworkError */
export async function openShards(wanted: Wanted): Promise<readonly NodeWithPeer[]> {
  const { home, nodesPerCluster: machines } = wanted;
  const kept = namesIn(home);
  const present = 1 + Math.ceil(kept.length / machines);
  const { shards = present } = wanted;
  if (shards < present) {
    const message =
      `the network in ${home} has ${present} shards, not ${shards}; ` +
      "leave that flag out, or erase the network with --reset";
    throw new NetworkError({ code: "NETWORK_DIFFERS", message });
  }
  if (shards === 1) return [];
  if (wanted.mode === "single") {
    const message = "shards need links between clusters; use --mode federated --clusters 1";
    throw new NetworkError({ code: "OPTION_INVALID", message });
  }
  const names = Array.from(
    { length: (shards - 1) * machines },
    (_, index) => `s${1 + Math.floor(index / machines)}n${index % machines}`,
  );
  const first = wanted.basePort + portsOfBlock(spareNodes);
  const { basePort } = await findPorts({ clusters: names.length, basePort: first });
  const plans = await Promise.all(planNamed({ home, names, basePort }).map(withFreePorts));
  const nodes = planHomes(plans, kept);
  await writeHomes(nodes, { mode: "federated", genesis: undefined, chainEngine: "embedded" });
  return nodes;
}

/** Adds each shard to the root's map only once, since the operator may remove it or enable auth. */
export async function enrolShards(
  nodes: readonly NodeWithPeer[],
  root: NodeWithPeer,
): Promise<void> {
  for (const { name, home, dataPort } of nodes) {
    if (!name.endsWith("n0") || existsSync(join(home, enrolledName))) continue;
    const { DataNode, enrolShard } = await import("@pyralog/sdk/data");
    const at = new DataNode(`127.0.0.1:${root.dataPort}`);
    const added = new DataNode(`127.0.0.1:${dataPort}`);
    try {
      await enrolShard(at, added);
    } catch (error) {
      if (!String(error).includes("user name is empty")) throw error;
      process.stderr.write(`Run \`npx pyralog shard add ${added.address} --user root\`.\n`);
    } finally {
      for (const node of [at, added]) node.close();
    }
    writeFileSync(join(home, enrolledName), "");
  }
}

/** The part of `network.json` about shards; empty without any. */
export function describeShards(
  nodes: readonly NodeWithPeer[],
  reports: readonly NodeReport[],
): { readonly shards?: readonly NetworkCluster[] } {
  const shards = [...Map.groupBy(nodes, ({ cluster }) => cluster)].map(([name, members]) => ({
    name,
    operator: "",
    nodes: members.map((node) => ({
      name: node.name,
      home: node.home,
      pid: reports.find((report) => report.name === node.name)?.pid ?? null,
      rpc: "",
      p2p: node.p2pPort,
      metrics: metricsUrl(node),
      etcd: `127.0.0.1:${node.dataPort}`,
      postgres: postgresUrl(node),
      federation: `${node.peerId}@127.0.0.1:${node.federationPort}`,
    })),
  }));
  return shards.length === 0 ? {} : { shards };
}

function namesIn(home: string): readonly string[] {
  return (existsSync(home) ? readdirSync(home) : []).filter((name) => isShardNode({ name }));
}
