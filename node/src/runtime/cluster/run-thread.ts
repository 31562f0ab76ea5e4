/** Runs the cluster in its own thread, so that client load never blocks consensus. */
import { parentPort, workerData } from "node:worker_threads";
import { assert, emptyBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { backupMetrics, type Shipper } from "#backup";
import { MemberAgent } from "#bootstrap";
import { featureMetrics, memberIdOf, peerUrl } from "#cluster/machine";
import { releaseName, textFromPeerAddress, textFromTcpAddress } from "#config";
import { damageMetrics, openMember, quotaOf, type ClusterMember } from "#cluster/drivers";
import { anchorMetrics } from "#federation/anchors";
import {
  Replicator,
  replicationMetrics,
  shardCommitMetrics,
  shardMoveMetrics,
} from "#federation/replication";
import {
  createLibp2pWire,
  createLog,
  diskBytesUnder,
  freeBytesUnder,
  LinkControl,
  loadCrypto,
  memberWireLimits,
  openDisk,
  openTable,
  peerIdFromSecretKey,
  systemClock,
  systemEntropy,
  systemTimers,
} from "#io";
import type { Log, Table } from "#ports";
import { startFederation } from "../federation/cluster-federation.ts";
import { certificateMetrics } from "../metrics/certificate-metrics.ts";
import { answerRead } from "../storage/answer-read.ts";
import { describeCluster, type ClusterDescription } from "./describe-cluster.ts";
import { tlsFrom } from "./listening.ts";
import { openDataPort } from "./open-data-port.ts";
import { openShipper } from "./open-shipper.ts";
import { ThreadAnchors } from "./thread-anchors.ts";
import { ThreadChain } from "./thread-chain.ts";
import {
  portableFrom,
  type ClusterCall,
  type ClusterEvent,
  type ClusterOrder,
} from "./thread-messages.ts";
import { watchMembers } from "./watch-members.ts";
import { writeSizesOf } from "./write-sizes.ts";

export interface ThreadWorld {
  /** Tests replace it to observe writes. */
  readonly openDisk: typeof openDisk;
}

interface Storage {
  readonly table: Table;
  readonly checkpointBytes: number;
}

interface MemberParts extends ThreadWorld, Storage {
  readonly links: LinkControl;
  readonly agent: MemberAgent | undefined;
}

const metricsEveryMs = 1_000;

const tell = (event: ClusterEvent): void => parentPort?.postMessage(event);
const failed = (error: unknown): void => tell({ kind: "failed", error: portableFrom(error) });

export async function runThread(world: ThreadWorld = { openDisk }): Promise<void> {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- our own other half sends it
  await run(workerData as ClusterOrder, world).catch(failed);
}

async function run(order: ClusterOrder, world: ThreadWorld): Promise<void> {
  assert(parentPort !== null, "it is called in a thread");
  const log = createLog(order.log).module("cluster");
  const links = new LinkControl(order.links);
  parentPort.on("message", (call: ClusterCall) => {
    if (call.kind === "links") links.set(call.conditions);
    else if (call.kind === "stop") void stop();
    else if (call.kind === "describe") void describe().then(tellDescription, failed);
    else if (call.kind === "key") tell(answerRead(call, member));
    else if (call.kind === "anchors") anchors.hear(call);
    else chain.hear(call);
  });
  const storage = await openStorage(order, log);
  const { bootstrap } = order.config;
  const agent = bootstrap.file === "" ? undefined : new MemberAgent(bootstrap);
  const member = await createMember(order, { ...world, ...storage, links, agent });
  const clusterName = order.federation.profile.name;
  const shipper = await openShipper(order.backup, { member, log, clusterName });
  await member.start();
  watchMembers(member, (view, peers) => tell({ kind: "members", view, peers }));
  const { crypto } = await loadCrypto();
  const chain = new ThreadChain({ order, member, crypto, log, tell });
  const federation = await startFederation({
    member,
    crypto,
    links,
    failed,
    log,
    order: order.federation,
    secretKey: order.secretKey,
    chainPeers: (discovered) => tell({ kind: "peers", discovered }),
  });
  const ports = { clock: systemClock, timers: systemTimers, entropy: systemEntropy };
  const replicator = new Replicator({ ...ports, member, network: federation.network, log, failed });
  const anchors = new ThreadAnchors({ order, member, replicator, log, tell });
  const secured = tlsFrom(order.config, log);
  relayMetrics({ member, replicator, shipper, certificates: certificateMetrics(secured) }, "");
  const describe = describeCluster({ member, replicator, federation });
  const served = { backend: member, replicator, directory: federation.directory, log, failed };
  const open = (): ReturnType<typeof openDataPort> =>
    openDataPort(order, { ...served, ...secured });
  const dataPort = agent?.start({ member, log, failed }, open) ?? (await open());
  void member.standing.fenced.then(() => replicator.close());
  tell({ kind: "open" });

  async function stop(): Promise<void> {
    anchors.close();
    replicator.close();
    await Promise.all([dataPort.close(), federation.stop()]);
    await shipper?.stop();
    await member.stop();
    await storage.table.close();
    // Ends only this thread, which its message port and libp2p would otherwise keep alive.
    process.exit();
  }
}

async function openStorage(order: ClusterOrder, log: Log): Promise<Storage> {
  const self = await peerIdFromSecretKey(order.secretKey);
  const peers = order.config.members.map(({ peerId }) => peerId);
  const { bufferBytes, checkpointBytes } = writeSizesOf(self, peers);
  const options = { log, bufferBytes, isVerifiedLazily: true, freesGradually: true };
  return { table: await openTable(`${order.directory}/data.db`, options), checkpointBytes };
}

/** Repeats until the thread ends. */
function relayMetrics(
  parts: {
    readonly member: ClusterMember;
    readonly replicator: Replicator;
    readonly shipper: Shipper | undefined;
    readonly certificates: () => string;
  },
  before: string,
): void {
  const text =
    replicationMetrics(parts.replicator.admin.list(emptyBytes)) +
    backupMetrics(parts.shipper?.status) +
    shardMoveMetrics(parts.member.machine) +
    shardCommitMetrics(parts.replicator.sharding.transactions.recovery.inDoubt.length) +
    anchorMetrics(parts.replicator.sharding.history.anchoring) +
    damageMetrics(parts.member.damage) +
    parts.certificates() +
    featureMetrics(parts.member.machine.features);
  if (text !== before) tell({ kind: "metrics", text });
  systemTimers.after(metricsEveryMs, () => relayMetrics(parts, text));
}

/** The wire and the member depend on each other: the wire asks the member who may connect. */
async function createMember(
  order: ClusterOrder,
  { checkpointBytes, table, links, agent, ...world }: MemberParts,
): Promise<ClusterMember> {
  const { config, chainId, directory, secretKey } = order;
  const self = await peerIdFromSecretKey(secretKey);
  const founders = config.joins ? [] : foundersOf(order, self);
  const log = createLog(order.log).module("cluster");
  const isConfigured = (peer: string): boolean =>
    agent?.trusts(peer) ?? config.members.some(({ peerId }) => peerId === peer);
  const wire = await createLibp2pWire({
    secretKey,
    chainId: `${config.token === "" ? chainId : config.token}/cluster`,
    listen: textFromTcpAddress(config.peerListen),
    peers: config.members.map(textFromPeerAddress),
    log,
    accepts: (peer) => isConfigured(peer) || member.standing.accepts(peer),
    limits: memberWireLimits,
    control: links,
  });
  const member = await openMember({
    id: memberIdOf(self),
    founders,
    release: releaseName(),
    nodeSecret: secretKey,
    disk: await world.openDisk(directory, { freesGradually: true }),
    home: await openDisk(order.configDirectory),
    table,
    wire,
    clock: systemClock,
    timers: systemTimers,
    entropy: systemEntropy,
    log,
    quotaBytes: quotaOf({
      configured: config.quotaBytes,
      diskBytes: await diskBytesUnder(directory),
    }),
    cacheBytes: config.cacheBytes,
    checkpoints: { checkpointBytes },
    freeBytes: () => freeBytesUnder(directory),
    failed,
  });
  return member;
}

function foundersOf({ config, moniker }: ClusterOrder, self: string): readonly etcd.Member[] {
  const alone = { peerId: self, ...config.peerListen };
  const members = config.members.length === 0 ? [alone] : config.members;
  return members.map(({ peerId, ...address }) => ({
    id: BigInt(memberIdOf(peerId)),
    // All founders must start with an identical member list; each publishes its name later.
    name: members.length === 1 ? moniker : "",
    peerUrls: [peerUrl({ node: peerId, address: textFromTcpAddress(address) })],
    clientUrls: [],
    isLearner: false,
  }));
}

function tellDescription(description: ClusterDescription): void {
  tell({ kind: "described", description });
}
