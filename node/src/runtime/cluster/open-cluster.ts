/** What a chain node runs beside the chain: its cluster, and the discovery of other nodes. */
import type { Crypto } from "@pyralog/chain/crypto";
import { isClusterUntouched, textFromTcpAddress, type NodeSetup } from "#config";
import { AnchorSender } from "#federation/anchors";
import { createAsking } from "#federation/cross-cluster";
import { endorseNode } from "#federation/discovery";
import { systemClock, systemTimers, type LinkControl, type LogOptions, type Logs } from "#io";
import { PortError, type ObservedWire } from "#ports";
import type { ChainEngine } from "#validator/engine";
import type { RunningFailover } from "../failover/failover.ts";
import { federationOrderOf } from "../federation/federation-order.ts";
import { followWorkBits } from "../federation/follow-work-bits.ts";
import { startDiscovery } from "../federation/start-discovery.ts";
import type { InDoubtCount } from "../metrics/in-doubt-count.ts";
import type { MetricsRegistry } from "../metrics/metrics.ts";
import { openChainGateway } from "../open-chain-gateway.ts";
import type { ClusterReader } from "../storage/cluster-reader.ts";
import { answerAudits } from "../storage/open-storage.ts";
import type { ClusterSource } from "./describe-cluster.ts";
import { startCluster } from "./start-cluster.ts";

interface Run {
  readonly setup: NodeSetup;
  readonly outer: { readonly clusterEntry?: URL };
  readonly logs: Logs;
  readonly logOptions: LogOptions;
  readonly metrics: MetricsRegistry;
  readonly links: LinkControl;
  readonly reader: ClusterReader;
  /** Close functions, run from first to last. */
  readonly closing: (() => Promise<void>)[];
  readonly failed: (error: unknown) => void;
}

interface ChainSide {
  readonly failover: RunningFailover | undefined;
  readonly inDoubt: InDoubtCount;
  readonly engine: ChainEngine;
  readonly crypto: Crypto;
  readonly wire: Pick<ObservedWire, "suggest">;
  readonly explorer: ClusterSource;
}

export async function openCluster(run: Run, side: ChainSide): Promise<void> {
  const { config, etcd } = run.setup;
  // A cluster runs discovery in its own thread.
  if (etcd === undefined && config.cluster.listen === undefined) {
    await discoverPeers(run, side);
    return;
  }
  try {
    await startThread(run, side);
  } catch (error) {
    const isTaken = error instanceof PortError && error.code === "LISTEN_FAILED";
    if (!isTaken || !isClusterUntouched(config)) throw error;
    const others = [config.federation.listen, config.sql.postgres.listen];
    if (
      others.some((one) => one !== undefined && error.facts["address"] === textFromTcpAddress(one))
    )
      throw error;
    // Do not fail: scripts for earlier releases run several nodes on one host without setting it.
    const facts = { ...error.facts, remedy: "write a free address as cluster.laddr" };
    run.logs.module("cluster").write("warn", "no data is served here", facts);
  }
}

async function startThread(run: Run, side: ChainSide): Promise<void> {
  const { setup, links, reader, failed } = run;
  const {
    config,
    nodeKey,
    genesis: { chainId },
  } = setup;
  const { failover, inDoubt, wire, explorer, ...chainSide } = side;
  const gateway = {
    ...chainSide,
    clock: systemClock,
    timers: systemTimers,
    home: config.paths.home,
    keyPasswordFile: config.general.keyPasswordFile,
    chainId,
    operator: config.cluster.operator,
    metrics: run.metrics,
    log: run.logs.module("cluster"),
  };
  const chain = openChainGateway(gateway);
  const endorsement =
    chain === undefined
      ? undefined
      : endorseNode(side.crypto, { agentSecret: chain.agentSecret, chainId, node: nodeKey.peerId });
  const [ask, isSyncing] = [createAsking(side.engine), (): boolean => side.engine.node.syncing()];
  const cluster = await startCluster({
    setup,
    federation: {
      ...federationOrderOf(config, { chainId, endorsement }),
      workBits: followWorkBits(side.engine, { ...run, log: gateway.log }),
    },
    wire,
    log: run.logOptions,
    links,
    chain,
    anchors: chain && new AnchorSender({ ...gateway, ask, isSyncing, gateway: chain }),
    inDoubt,
    explorer,
    reader,
    metrics: run.metrics,
    membersChanged: (view, peers) => failover?.followCluster(view, peers),
    entry: run.outer.clusterEntry,
    failed,
  });
  run.closing.unshift(() => cluster.stop());
  if (chain === undefined) return;
  const endAudits = answerAudits({ ...gateway, gateway: chain, reader });
  run.closing.unshift(() => Promise.resolve(endAudits()));
}

async function discoverPeers(run: Run, { crypto, wire, engine }: ChainSide): Promise<void> {
  const { config, genesis, nodeKey } = run.setup;
  const running = await startDiscovery({
    ...run,
    order: {
      ...federationOrderOf(config, { chainId: genesis.chainId, endorsement: undefined }),
      workBits: followWorkBits(engine, { ...run, log: run.logs.module("p2p") }),
    },
    secretKey: nodeKey.secretKey,
    crypto,
    log: run.logs.module("p2p"),
    addedSeeds: () => [],
    chainPeers: (discovered) => wire.suggest?.(discovered),
  });
  if (running !== undefined) run.closing.unshift(() => running.stop());
}
