import { join } from "node:path";
import { failoverDefault } from "@pyralog/node/config";

export interface NodePlan {
  /** `c0n0`: cluster and machine. */
  readonly name: string;
  readonly cluster: string;
  readonly home: string;
  readonly p2pPort: number;
  readonly rpcPort: number;
  /** Where CometBFT connects, if it is the engine. */
  readonly abciPort: number;
  readonly metricsPort: number;
  /** Where other clusters connect, for discovery and replication. */
  readonly federationPort: number;
  /** Where clients of the cluster's data connect, and its other members. */
  readonly dataPort: number;
  readonly raftPort: number;
  /** Where wallets and tools made for Ethereum connect. */
  readonly ethereumPort: number;
  readonly explorerPort: number;
  /** Cosmos REST and gRPC. */
  readonly restPort: number;
  readonly grpcPort: number;
  readonly postgresPort: number;
}

export const basePortDefault = 26_656;
export const clustersMax = 16;
/** Allowed cluster sizes: an even size adds no fault tolerance. */
export const nodesPerCluster: readonly number[] = [1, 3, 5];
/** One node's ports are at these offsets, and the next node's start one stride later. */
const portStride = 10;
const rpcOffset = 1;
const abciOffset = 2;
const federationOffset = 3;
const metricsOffset = 4;
/** etcd's usual port. It shifts together with the base port. */
const dataPortDefault = 2_379;
/** If a low base would shift a port below this, it uses an offset in the node's own block. */
const sharedPortMin = 1_024;
const dataOffset = 5;
/** Shifts with the base port, like the data port. */
const ethereumPortDefault = 8_545;
const ethereumOffset = 7;
const explorerPortDefault = 8_080;
const explorerOffset = 9;
/** REST and gRPC have no offset in the node's block, so with a low base these are added to it. */
const restPortDefault = 1_317;
const grpcPortDefault = 9_090;
const postgresPortDefault = 5_432;
/** With a low base it lies between two nodes' REST ports. */
const postgresOffset = restPortDefault + 5;

/** Plans a new network's nodes, cluster by cluster. */
export function planNodes(options: {
  readonly home: string;
  readonly clusters: number;
  /** Machines per cluster; one unless given. */
  readonly nodes?: number;
  readonly basePort: number;
}): readonly NodePlan[] {
  const { clusters, nodes = 1 } = options;
  const names = Array.from({ length: clusters }, (_, cluster) =>
    Array.from({ length: nodes }, (__, machine) => nodeName({ cluster, machine })),
  );
  return planNamed({ ...options, names: names.flat() });
}

/** Node k of the list listens at base + 10·k. */
export function planNamed(options: {
  readonly home: string;
  readonly names: readonly string[];
  readonly basePort: number;
}): readonly NodePlan[] {
  return options.names.map((name, index) => planNode({ ...options, name, index }));
}

export function nodeName(place: { readonly cluster: number; readonly machine: number }): string {
  return `c${place.cluster}n${place.machine}`;
}

/** `c2n1`: the second machine of the third cluster. */
export function placeOf(name: string): { readonly cluster: number; readonly machine: number } {
  const [cluster = 0, machine = 0] = name.slice(1).split("n").map(Number);
  return { cluster, machine };
}

/** `s1n0`: a machine of a shard other than the root. */
export function isShardNode({ name }: { readonly name: string }): boolean {
  return /^s\d+n\d+$/.test(name);
}

function isFirst({ name }: NodePlan): boolean {
  return placeOf(name).machine === 0;
}

export function planNode(options: {
  readonly home: string;
  readonly name: string;
  /** The node's index in the network, which determines its ports. */
  readonly index: number;
  readonly basePort: number;
}): NodePlan {
  const { home, name, index, basePort } = options;
  const base = basePort + portStride * index;
  const beside = (usual: number, offset: number): number => {
    const shifted = usual + base - basePortDefault;
    return shifted < sharedPortMin ? base + offset : shifted;
  };
  const dataPort = beside(dataPortDefault, dataOffset);
  return {
    name,
    cluster: name.replace(/n\d+$/, ""),
    home: join(home, name),
    p2pPort: base,
    rpcPort: base + rpcOffset,
    abciPort: base + abciOffset,
    federationPort: base + federationOffset,
    metricsPort: base + metricsOffset,
    dataPort,
    raftPort: dataPort + 1,
    ethereumPort: beside(ethereumPortDefault, ethereumOffset),
    explorerPort: beside(explorerPortDefault, explorerOffset),
    restPort: beside(restPortDefault, restPortDefault),
    grpcPort: beside(grpcPortDefault, grpcPortDefault),
    postgresPort: beside(postgresPortDefault, postgresOffset),
  };
}

/** The number of ports that this many nodes occupy. */
export function portsOfBlock(nodes: number): number {
  return portStride * nodes;
}

export function portsOf(plan: NodePlan): readonly number[] {
  const { p2pPort, rpcPort, metricsPort, dataPort, raftPort, ethereumPort } = plan;
  const failoverPort = raftPort + failoverDefault.portOffset;
  return [
    p2pPort,
    rpcPort,
    metricsPort,
    dataPort,
    raftPort,
    failoverPort,
    ethereumPort,
    plan.federationPort,
    plan.abciPort,
  ];
}

export function rpcUrl(plan: NodePlan): string {
  return `http://127.0.0.1:${plan.rpcPort}`;
}

export function ethereumUrl(plan: NodePlan): string {
  return `http://127.0.0.1:${plan.ethereumPort}`;
}

export function walletAddresses(plan: NodePlan): Record<"ethereum" | "rest" | "grpc", string> {
  return {
    ethereum: ethereumUrl(plan),
    rest: `http://127.0.0.1:${plan.restPort}`,
    grpc: `127.0.0.1:${plan.grpcPort}`,
  };
}

export function postgresUrl(plan: NodePlan): string {
  return `postgresql://127.0.0.1:${plan.postgresPort}/pyralog`;
}

export function explorerUrl(plan: NodePlan): string {
  return `http://127.0.0.1:${plan.explorerPort}`;
}

/** Many programs use 8080, so a taken port moves the explorer alone, not the whole block. */
export function withSpareExplorerPort<Plan extends NodePlan>(plan: Plan): Plan {
  return { ...plan, explorerPort: plan.p2pPort + explorerOffset };
}

export function metricsUrl(plan: NodePlan): string {
  return `http://127.0.0.1:${plan.metricsPort}/metrics`;
}

export type NodeWithPeer = NodePlan & { readonly peerId: string };

/** The settings for a node's listen addresses and peers. `all` may include the node itself. */
export function settingsOf(
  node: NodeWithPeer,
  all: readonly NodeWithPeer[],
): Readonly<Record<string, string>> {
  const peers = all.filter((other) => other.name !== node.name && areLinked(node, other));
  const members = [node, ...peers]
    .filter(({ cluster }) => cluster === node.cluster)
    .toSorted((one, other) => placeOf(one.name).machine - placeOf(other.name).machine);
  return {
    "rpc.laddr": `tcp://127.0.0.1:${node.rpcPort}`,
    "chain.abci_laddr": `tcp://127.0.0.1:${node.abciPort}`,
    "ethereum.laddr": `tcp://127.0.0.1:${node.ethereumPort}`,
    "rest.laddr": `tcp://127.0.0.1:${node.restPort}`,
    "grpc.laddr": `tcp://127.0.0.1:${node.grpcPort}`,
    "explorer.laddr": `tcp://127.0.0.1:${node.explorerPort}`,
    "explorer.peers": all
      .filter(({ name }) => name !== node.name)
      .map(explorerUrl)
      .join(","),
    "p2p.laddr": `tcp://127.0.0.1:${node.p2pPort}`,
    "p2p.persistent_peers": peers
      .map(({ peerId, p2pPort }) => `${peerId}@127.0.0.1:${p2pPort}`)
      .join(","),
    "federation.laddr": `tcp://127.0.0.1:${node.federationPort}`,
    "federation.name": node.cluster,
    "federation.seeds": peers
      .map(({ peerId, federationPort }) => `${peerId}@127.0.0.1:${federationPort}`)
      .join(","),
    "cluster.laddr": `tcp://127.0.0.1:${node.dataPort}`,
    "sql.postgres_laddr": `tcp://127.0.0.1:${node.postgresPort}`,
    "cluster.anchor_interval": "2s",
    "cluster.peer_laddr": `tcp://127.0.0.1:${node.raftPort}`,
    "cluster.members":
      members.length === 1
        ? ""
        : members.map(({ peerId, raftPort }) => `${peerId}@127.0.0.1:${raftPort}`).join(","),
    "instrumentation.prometheus_listen_addr": `tcp://127.0.0.1:${node.metricsPort}`,
  };
}

/** Any two majorities of two clusters share a machine number, so they stay linked. */
function areLinked(one: NodePlan, other: NodePlan): boolean {
  const arePaired = placeOf(one.name).machine === placeOf(other.name).machine;
  return one.cluster === other.cluster || arePaired || isFirst(one) || isFirst(other);
}
