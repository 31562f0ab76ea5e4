/** Starts the cluster's thread, embedded or on an external etcd, and reports its state. */
import { dirname } from "node:path";
import { Worker } from "node:worker_threads";
import { textFromTcpAddress, type DataSetup, type NodeSetup } from "#config";
import type { AnchorChain } from "#federation/anchors";
import type { ChainGateway, ChainRequest } from "#federation/cross-cluster";
import type { ClusterView } from "#failover";
import type { InDoubtCount } from "../metrics/in-doubt-count.ts";
import type { MetricsRegistry } from "../metrics/metrics.ts";
import type { LinkControl, LogOptions } from "#io";
import type { Discovered, NodeAddress, ObservedWire } from "#ports";
import type { FederationOrder } from "../federation/federation-order.ts";
import type { ClusterReader } from "../storage/cluster-reader.ts";
import { checkCache } from "./check-cache.ts";
import type { ClusterDescription, ClusterSource } from "./describe-cluster.ts";
import { answerAnchors, type AnchorRequest } from "./thread-anchors.ts";
import {
  errorFromPortable,
  type ClusterCall,
  type ClusterEvent,
  type ClusterOrder,
} from "./thread-messages.ts";

export interface RunningCluster {
  stop(): Promise<void>;
}

interface Parts {
  readonly setup: DataSetup & Partial<Pick<NodeSetup, "genesis">>;
  readonly federation: FederationOrder;
  /** Gets the chain's peers that discovery finds. */
  readonly wire?: Pick<ObservedWire, "suggest">;
  readonly log: LogOptions;
  readonly links: LinkControl;
  /** Undefined if the cluster takes no part in cross-cluster transactions. */
  readonly chain: ChainGateway | undefined;
  readonly anchors?: AnchorChain | undefined;
  readonly inDoubt: InDoubtCount;
  readonly explorer: ClusterSource;
  readonly reader?: ClusterReader;
  readonly metrics: Pick<MetricsRegistry, "relay">;
  readonly membersChanged?: (view: ClusterView, peers: readonly NodeAddress[]) => void;
  readonly entry?: URL | undefined;
  /** Called if the running thread fails. */
  readonly failed: (error: unknown) => void;
}

/** Resolves once clients can connect. @throws PortError, or the thread's start-up error */
export function startCluster(parts: Parts): Promise<RunningCluster> {
  if (parts.setup.etcd === undefined) checkCache(parts.setup.config.cluster.cacheBytes);
  const entry =
    parts.setup.etcd === undefined
      ? (parts.entry ?? new URL("./thread.ts", import.meta.url))
      : new URL("./external-etcd-thread.ts", import.meta.url);
  const thread = new Worker(entry, { workerData: orderOf(parts) });
  const call = (what: ClusterCall): void => thread.postMessage(what);
  parts.links.changed((conditions) => call({ kind: "links", conditions }));
  const ended = new Promise<void>((resolve) => thread.once("exit", () => resolve()));
  const stop = async (): Promise<void> => {
    call({ kind: "stop" });
    await ended;
  };
  const suggest = (discovered: Discovered): void => parts.wire?.suggest?.(discovered);
  const connect = (): void => {
    const unfollow = parts.chain?.open(call);
    thread.once("exit", () => unfollow?.());
    if (parts.setup.etcd === undefined) parts.explorer.describe = () => describe(thread);
    parts.reader?.connect(call);
  };
  const askChain = async (request: AnchorRequest | ChainRequest): Promise<void> => {
    if (request.kind === "anchors") return call(await answerAnchors(request, parts.anchors));
    if (request.kind === "status") parts.inDoubt.set(request.status.inDoubt);
    return parts.chain?.hear(request, call);
  };
  return new Promise((resolve, reject) => {
    let isOpen = false;
    const fail = (error: unknown): void => {
      if (isOpen) parts.failed(error);
      else reject(error);
    };
    thread.on("error", fail);
    thread.on("message", (event: ClusterEvent) => {
      if (event.kind === "failed") return fail(errorFromPortable(event.error));
      if (event.kind === "members") return parts.membersChanged?.(event.view, event.peers);
      if (event.kind === "metrics") return parts.metrics.relay(event.text);
      if (event.kind === "peers") return suggest(event.discovered);
      if (event.kind === "described") return undefined;
      if (event.kind === "key") return parts.reader?.hear(event);
      if (event.kind !== "open") return void askChain(event).catch(parts.failed);
      connect();
      isOpen = true;
      resolve({ stop });
    });
  });
}

function orderOf(parts: Parts): ClusterOrder {
  const { config, genesis, nodeKey, etcd } = parts.setup;
  const { backup, cluster, general, paths } = config;
  return {
    config: config.cluster,
    sql: config.sql,
    backup: { backup, cluster, general, paths },
    etcd,
    federation: parts.federation,
    chainId: genesis?.chainId ?? "",
    initialHeight: genesis?.initialHeight ?? 1n,
    moniker: config.general.moniker,
    address: textFromTcpAddress(config.p2p.external ?? config.p2p.listen),
    directory: `${config.paths.data}/cluster`,
    configDirectory: dirname(config.paths.nodeKey),
    secretKey: nodeKey.secretKey,
    encryptionKeys: parts.chain?.encryptionKeys ?? [],
    log: parts.log,
    links: parts.links.conditions,
  };
}

function describe(thread: Worker): Promise<ClusterDescription> {
  return new Promise((resolve) => {
    thread.on("message", function hear(event: ClusterEvent) {
      if (event.kind !== "described") return;
      thread.off("message", hear);
      resolve(event.description);
    });
    thread.postMessage({ kind: "describe" } satisfies ClusterCall);
  });
}
