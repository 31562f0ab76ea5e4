/**
 * The cluster's thread where an external etcd keeps the data: it runs the same cross-cluster and
 * replication drivers as the embedded one, and the optional data and id ports.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { parentPort, workerData } from "node:worker_threads";
import { assert, bytesFromText, emptyBytes, latin1FromBytes } from "@pyralog/chain/base";
import { createIdServer, createProxyServer } from "#api/etcd";
import {
  EtcdError,
  openEtcdMember,
  openExternal,
  rangeMethod,
  rangeOf,
  singleKey,
  type EtcdMember,
} from "#cluster/external-etcd";
import { ClusterError } from "#cluster/mvcc";
import type { TcpAddress } from "#config";
import { featureMetrics } from "#cluster/machine";
import { Replicator, replicationMetrics } from "#federation/replication";
import {
  createLog,
  LinkControl,
  loadCrypto,
  openDisk,
  peerIdFromSecretKey,
  systemClock,
  systemEntropy,
  systemTimers,
} from "#io";
import { startFederation } from "../federation/cluster-federation.ts";
import type { ReadCall } from "../storage/cluster-reader.ts";
import { certificateMetrics } from "../metrics/certificate-metrics.ts";
import { hostNamesOf } from "./client-urls.ts";
import { listenAt, tlsFrom } from "./listening.ts";
import { ThreadChain } from "./thread-chain.ts";
import {
  portableFrom,
  type ClusterCall,
  type ClusterEvent,
  type ClusterOrder,
} from "./thread-messages.ts";

assert(parentPort !== null, "this file is the entry of a thread");
const parent = parentPort;
const metricsEveryMs = 1_000;
const stopMsMax = 1_000;
const tell = (event: ClusterEvent): void => parent.postMessage(event);
const failed = (error: unknown): void => tell({ kind: "failed", error: portableFrom(error) });
// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- our own other half sends it
run(workerData as ClusterOrder).catch(failed);

async function run(order: ClusterOrder): Promise<void> {
  const { config, etcd: access, moniker: name, secretKey, address } = order;
  assert(access !== undefined, "it was told where that etcd is");
  const log = createLog(order.log).module("cluster");
  const links = new LinkControl(order.links);
  const id = await peerIdFromSecretKey(secretKey);
  const world = { clock: systemClock, timers: systemTimers, entropy: systemEntropy, log, failed };
  const { client, ids } = await openExternal({ ...world, access, node: { id, name, address } });
  const disk = await openDisk(`${order.directory}-etcd`);
  const member = await openEtcdMember({ ...world, client, disk, settings: config.etcd, node: id });
  const { crypto } = await loadCrypto();
  const chain = new ThreadChain({ order, member, crypto, log, tell });
  const federation = await startFederation({
    ...world,
    member,
    crypto,
    links,
    secretKey,
    order: order.federation,
    chainPeers: (discovered) => tell({ kind: "peers", discovered }),
  });
  const remoteRefusal = new ClusterError("ENGINE_UNSUPPORTED", "a peer in mode remote");
  const { network } = federation;
  const replicator = new Replicator({ ...world, member, network, remoteRefusal });
  const secured = tlsFrom(config, log);
  const certificates = certificateMetrics({ ...secured, etcd: access.tls });
  relayMetrics({ member, replicator, certificates }, "");
  const served = { ...secured, ids, log, member, replicator };
  const proxied = {
    ...served,
    directory: federation.directory,
    hostNames: hostNamesOf(config, id),
  };
  const servers = [
    await listening(config.etcd.idsListen, (at) => createIdServer({ ids, log, ...secured, ...at })),
    await listening(config.etcd.proxyListen, (at) => createProxyServer({ ...proxied, ...at })),
  ];
  parent.on("message", (call: ClusterCall) => {
    if (call.kind === "links") links.set(call.conditions);
    else if (call.kind === "stop") void stop();
    else if (call.kind === "key") answerKey(call, member).catch(failed);
    else if (call.kind !== "describe" && call.kind !== "anchors") chain.hear(call);
  });
  tell({ kind: "open" });

  async function stop(): Promise<void> {
    replicator.close();
    const closed = Promise.all([...servers.map(async (one) => one?.close()), federation.stop()]);
    // etcd may be down, and the node must stop all the same.
    await Promise.race([Promise.all([closed, member.stop()]), sleep(stopMsMax)]);
    // Ends only this thread, which the port to the node would otherwise keep alive.
    process.exit();
  }
}

/** Reads a key for a storage audit. If etcd does not answer, the caller times out. */
async function answerKey({ id, key }: ReadCall, member: EtcdMember): Promise<void> {
  try {
    const range = rangeOf(singleKey(latin1FromBytes(bytesFromText(key))));
    const [found] = (await member.client.call(rangeMethod, range)).kvs;
    const isLeader = member.status().leader === member.header().memberId;
    tell({ kind: "key", id, value: found && new Uint8Array(found.value), isLeader });
  } catch (error) {
    if (!(error instanceof EtcdError)) throw error;
    member.client.report(error);
  }
}

async function listening<Server extends { listen(): Promise<void> }>(
  address: TcpAddress | undefined,
  create: (address: TcpAddress) => Server,
): Promise<Server | undefined> {
  if (address === undefined) return undefined;
  const server = create(address);
  await listenAt(address, server);
  return server;
}

/** Repeats until the thread ends. */
function relayMetrics(
  parts: {
    readonly member: EtcdMember;
    readonly replicator: Replicator;
    readonly certificates: () => string;
  },
  before: string,
): void {
  const name = "pyralog_etcd_bypassing_writes_total";
  const text =
    replicationMetrics(parts.replicator.admin.list(emptyBytes)) +
    parts.certificates() +
    featureMetrics(parts.member.machine.features) +
    `# HELP ${name} Writes to shared keys that went around the data port.\n` +
    `# TYPE ${name} counter\n${name} ${parts.member.bypassCount}\n`;
  if (text !== before) tell({ kind: "metrics", text });
  systemTimers.after(metricsEveryMs, () => relayMetrics(parts, text));
}
