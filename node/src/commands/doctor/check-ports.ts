/** The checks of the node's own listeners. They connect only to addresses of this machine. */
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ChainError } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { JsonNode } from "@pyralog/chain/types";
import { GrpcClient } from "@pyralog/grpc";
import {
  clusterListeners,
  cosmosListeners,
  cometbftNodeId,
  failoverAddress,
  isLoopback,
  loadFailover,
  postgresListeners,
  loadNodeKey,
  textFromTcpAddress,
  type Config,
  type TcpAddress,
} from "#config";
import { callRpc } from "#io";
import { askCluster } from "../cluster/ask-cluster.ts";
import { withStoredMember } from "../cluster/stored-member.ts";
import { findingsOf, type Finding } from "./finding.ts";

export interface RunningNode {
  readonly blockTime: string;
}

const authStatusMethod = {
  path: "/etcdserverpb.Auth/AuthStatus",
  request: etcd.authStatusRequestWire,
  response: etcd.authStatusResponseWire,
};

/** Undefined unless this home's node answers at its RPC address. */
export async function findRunning({ rpc, paths }: Config): Promise<RunningNode | undefined> {
  if ((await bindError(rpc.listen)) !== "EADDRINUSE") return undefined;
  const host = ["0.0.0.0", "::"].includes(rpc.listen.host) ? "127.0.0.1" : rpc.listen.host;
  const url = `http://${textFromTcpAddress({ ...rpc.listen, host })}`;
  const answer = await callRpc(url, { method: "status", params: {} });
  const key = loadNodeKey(paths.nodeKey);
  if (answer.kind === "refused" || key.kind === "refused") return undefined;
  if (!JSON.stringify(answer.value ?? "").includes(cometbftNodeId(key.value.peerId)))
    return undefined;
  return { blockTime: new JsonNode(answer.value).get("sync_info").get("latest_block_time").text() };
}

export async function checkPorts(config: Config, isRunning: boolean): Promise<readonly Finding[]> {
  const { ok, warn, fail } = findingsOf("ports");
  const listeners = listenersOf(config).filter(([, { port }]) => port !== 0);
  // The node starts even if these listeners cannot bind.
  const optional = new Set(
    cosmosListeners(config.cosmos).flatMap(({ section, isOptional }) =>
      isOptional ? [`${section}.laddr`] : [],
    ),
  );
  const found: Finding[] = [];
  for (const [key, address] of listeners) {
    const code = await bindError(address);
    const place = `${key} ${textFromTcpAddress(address)}`;
    if (code === undefined) {
      if (isRunning)
        found.push(warn(`the node runs, but does not listen on ${place}; see its log`));
    } else if (code !== "EADDRINUSE") {
      found.push(fail(`${place} cannot be listened on (${code}); name an address of this machine`));
    } else if (!isRunning) {
      const report = optional.has(key) ? warn : fail;
      found.push(report(`${place} is in use by another program; stop it, or change the setting`));
    }
  }
  const ports = listeners.map(([, { port }]) => port).join(", ");
  return found.length > 0 ? found : [ok(`${isRunning ? "the node runs on" : "free:"} ${ports}`)];
}

function listenersOf(config: Config): readonly (readonly [key: string, address: TcpAddress])[] {
  const { general, p2p, rpc, ethereum, instrumentation, cluster, federation, paths } = config;
  const failover = cluster.engine === "etcd" ? undefined : loadFailover(paths.home);
  const hasChain = general.mode === "network";
  const optional = [
    ["p2p.laddr", hasChain && p2p.listen],
    ["rpc.laddr", hasChain && rpc.listen],
    ["chain.abci_laddr", hasChain && config.chain.engine === "cometbft" && config.chain.abciListen],
    ...clusterListeners(cluster),
    ...postgresListeners(config.sql),
    ["federation.laddr", general.mode !== "single" && federation.listen],
    ["ethereum.laddr", hasChain && ethereum.listen],
    ["rest.laddr", hasChain && config.cosmos.rest.listen],
    ["grpc.laddr", hasChain && config.cosmos.grpc.listen],
    ["explorer.laddr", config.explorer.listen],
    [
      "instrumentation.prometheus_listen_addr",
      instrumentation.prometheus && instrumentation.listen,
    ],
    ["the failover port", failover && failoverAddress(cluster.peerListen, failover)],
  ] as const;
  return optional.flatMap(([key, at]) => (typeof at === "object" ? [[key, at] as const] : []));
}

/** The code with which listening fails; undefined if the address is free. */
function bindError({ host, port }: TcpAddress): Promise<string | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once("error", (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
    server.listen({ host, port }, () => server.close(() => resolve(undefined)));
  });
}

export async function checkDataPort(
  config: Config,
  isRunning: boolean,
): Promise<readonly Finding[]> {
  const { ok, warn } = findingsOf("data-port");
  const { engine, certFile, clientCaFile } = config.cluster;
  const listen = engine === "etcd" ? config.cluster.etcd.proxyListen : config.cluster.listen;
  if (listen === undefined) return [ok("this node serves no data")];
  const place = textFromTcpAddress(listen);
  if (isLoopback(listen)) return [ok(`${place} is reachable from this machine only`)];
  if (clientCaFile !== "") return [ok(`${place} requires client certificates`)];
  if (engine === "etcd") {
    return [warn(`${place} is public: see that etcd has authentication, and the port has TLS`)];
  }
  const remedy = "run `etcdctl auth enable`, or set cluster.laddr to 127.0.0.1";
  try {
    const isLocal = isRunning && (await bindError(listen)) === "EADDRINUSE";
    if (!(await (isLocal ? servesUsers(config) : storesUsers(config)))) {
      return [warn(`${place} is public without authentication: anybody can write; ${remedy}`)];
    }
  } catch (error) {
    if (!(error instanceof ChainError)) throw error;
    return [warn(`${place} is public, and its authentication is unknown: ${error.message}`)];
  }
  return certFile === ""
    ? [warn(`${place} is public without TLS: passwords travel in clear; set cluster.cert_file`)]
    : [ok(`${place} has TLS and authentication`)];
}

function servesUsers({ paths }: Config): Promise<boolean> {
  return askCluster({ home: paths.home, instead: () => "" }, async (server) => {
    const client = new GrpcClient(server);
    try {
      return (await client.call(authStatusMethod, {})).enabled;
    } catch (error) {
      if (error instanceof Error && /user name is empty|permission/.test(error.message))
        return true;
      throw error;
    } finally {
      client.close();
    }
  });
}

async function storesUsers({ paths }: Config): Promise<boolean> {
  if (!existsSync(join(paths.data, "cluster"))) return false;
  const directory = mkdtempSync(join(tmpdir(), "pyralog-doctor-"));
  try {
    const places = { home: paths.home, scratch: join(directory, "cluster") };
    return await withStoredMember(places, ({ machine }) => Promise.resolve(machine.auth.isEnabled));
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
