/** Opens the explorer's port, and connects it to the chain's RPC and the cluster. */
import { readFileSync } from "node:fs";
import { equalBytes } from "@pyralog/chain/base";
import type { NodeView } from "@pyralog/explorer/api";
import { findSite } from "@pyralog/explorer/site";
import { createExplorerServer, type ExplorerParts, type Upstream } from "#api/explorer";
import { isExplorerUntouched, textFromTcpAddress, type DataSetup, type TcpAddress } from "#config";
import type { NodeInfo } from "#api/comet";
import { createStampGuard } from "#api/http";
import { systemClock, systemTimers, type Logs } from "#io";
import type { Node } from "#validator/drivers";
import type { RunningFailover } from "../failover/failover.ts";
import { wildcards } from "../cluster/client-urls.ts";
import type { ClusterDescription, ClusterSource } from "../cluster/describe-cluster.ts";
import { federationOrderOf } from "../federation/federation-order.ts";
import { parentFaucet } from "./faucet.ts";
import { mergeMap, type MapSources } from "./merge-map.ts";
import { PeerViews } from "./peer-views.ts";
import { provingFileFinder } from "./proving-files.ts";

type Keys = Pick<DataSetup, "nodeKey">;

interface ChainSide {
  readonly rpcPort: number;
  readonly isDev: boolean;
  /** The id of the member that signs for the cluster's validator, as far as this node knows. */
  readonly signer: (keys: Keys) => string | undefined;
}

interface Run {
  readonly setup: DataSetup;
  readonly logs: Logs;
  /** Close functions, run from first to last. */
  readonly closing: (() => Promise<void>)[];
}

/** The cluster and other nodes are queried at most this often, however many pages are open. */
const freshMs = 1_000;

export function chainSideOf(parts: {
  readonly node: Node;
  readonly failover: RunningFailover | undefined;
  readonly info: NodeInfo;
  readonly rpcPort: number;
}): ChainSide {
  const { node, failover, info, rpcPort } = parts;
  const signer = ({ nodeKey }: Keys): string | undefined => {
    const { validators, lastBlockHeight } = node.executor.state;
    const isActive = validators.validators.some(({ publicKey }) =>
      equalBytes(publicKey.bytes, node.publicKey.bytes),
    );
    if (!isActive) return undefined;
    if (node.signer.signsAt(lastBlockHeight + 1n)) return nodeKey.peerId;
    const leader = failover?.group.members.find(({ role }) => role === "leader")?.node;
    return leader === nodeKey.peerId ? undefined : leader;
  };
  return { rpcPort, isDev: info.other["dev"] === "true", signer };
}

export async function openExplorer(run: Run, chain?: ChainSide): Promise<ClusterSource> {
  const { setup, closing } = run;
  const { explorer, general } = setup.config;
  const source: ClusterSource = {};
  const { listen } = explorer;
  if (listen === undefined) return source;
  const log = run.logs.module("rpc");
  const peers = new PeerViews(explorer.peers);
  const local = cached(async () => {
    const described = await source.describe?.();
    return { own: viewOf(setup, { described, chain }), known: described?.known ?? [] };
  });
  const remote = cached(() => peers.ask());
  const server = createExplorerServer({
    settings: { ...explorer, listen },
    name: general.moniker,
    findSite,
    chain: chain && chainOf(setup, chain),
    findProvingFile: chain && provingFileFinder(chain),
    data: () => dataOf(setup, source),
    async map(hasDetails) {
      const others: MapSources["peers"] = hasDetails ? await remote() : [];
      return mergeMap({ ...(await local()), peers: others }, hasDetails);
    },
    view: async () => (await local()).own,
    faucet: chain?.isDev === true ? parentFaucet() : undefined,
    faucetGuard: createStampGuard(explorer.faucetStamps, {
      clock: systemClock,
      timers: systemTimers,
    }),
    timers: systemTimers,
    log,
  });
  try {
    await server.start();
    closing.unshift(() => server.stop());
  } catch (error) {
    const isTaken = error instanceof Error && "code" in error && error.code === "EADDRINUSE";
    if (!isTaken || !isExplorerUntouched(explorer)) throw error;
    const remedy = "write a free address as explorer.laddr";
    log.write("warn", "the explorer is not served here", { port: listen.port, remedy });
  }
  return source;
}

function cached<Value>(load: () => Promise<Value>): () => Promise<Value> {
  let value: Promise<Value> | undefined;
  const expire = (): void => void setTimeout(() => (value = undefined), freshMs).unref();
  return () => (value ??= load().finally(expire));
}

function viewOf(
  setup: DataSetup,
  parts: { described: ClusterDescription | undefined; chain: ChainSide | undefined },
): NodeView {
  const { config } = setup;
  const node = setup.nodeKey.peerId;
  const alone = { id: node, name: config.general.moniker, isLeader: false, isLearner: false };
  const { members = [alone], links = [], known = [] } = parts.described ?? {};
  const signer = parts.chain?.signer(setup);
  const { name, region } = federationOrderOf(config).profile;
  // Without discovery a cluster has no id, so its first member's stands in.
  const [first = node] = members.map(({ id }) => id).toSorted();
  const id = known.find(({ isSelf }) => isSelf)?.id ?? first;
  const shown = members.map((member) => {
    return { ...member, isReachable: null, isSigner: member.id === signer };
  });
  return {
    node,
    cluster: { id, name, region, isSelf: true, hasDetails: true, members: shown, links },
  };
}

function chainOf({ config }: DataSetup, { rpcPort }: ChainSide): ExplorerParts["chain"] {
  const { urls } = config.explorer;
  return {
    rpc: { url: `http://${reachable({ ...config.rpc.listen, port: rpcPort })}` },
    wallets: {
      rpc: urls.rpc === "" ? rpcPort : urls.rpc,
      rest: urls.rest === "" ? config.cosmos.rest.listen?.port : urls.rest,
      ethereum: urls.ethereum === "" ? config.ethereum.listen?.port : urls.ethereum,
    },
  };
}

function dataOf({ config, etcd }: DataSetup, source: ClusterSource): Upstream | string {
  const { listen, certFile, clientCaFile } = config.cluster;
  if (etcd !== undefined) return "This cluster keeps its data in an external etcd. Use etcdctl.";
  if (listen === undefined || source.describe === undefined) return "This node serves no data now.";
  if (certFile === "") return { url: `http://${reachable(listen)}` };
  if (clientCaFile !== "") {
    return "This cluster requires client certificates, which a page cannot present. Use etcdctl.";
  }
  // The node trusts its own certificate, whichever names that is for.
  const pinned = { ca: readFileSync(certFile), allowPartialTrustChain: true };
  const tls = { ...pinned, checkServerIdentity: () => undefined };
  return { url: `https://${reachable(listen)}`, tls };
}

function reachable({ host, port }: TcpAddress): string {
  const loopback = host === "::" ? "::1" : "127.0.0.1";
  return textFromTcpAddress({ host: wildcards.has(host) ? loopback : host, port });
}
