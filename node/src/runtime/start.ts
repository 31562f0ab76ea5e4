/**
 * `pyralogd start`: creates the real ports, passes them to the drivers, opens the RPC, and stops
 * cleanly on request. A fatal error ends the process with one line that says why.
 */
import { UpgradeMissing } from "@pyralog/chain/execution";
import type { Crypto } from "@pyralog/chain/crypto";
import { executionLimits } from "@pyralog/chain/execution";
import { timeToRfc3339 } from "@pyralog/chain/types";
import { checkGenesis, createApplication } from "#validator/app";
import {
  clearAwaitedUpgrade,
  hasChain,
  loadDataNode,
  loadNode,
  textFromPeerAddress,
  textFromTcpAddress,
  type HomePaths,
  type NodeSetup,
} from "#config";
import {
  loadBlockTime,
  loadState,
  openNode,
  SnapshotServer,
  withWriteBehind,
  type NodeOptions,
  type NodePorts,
} from "#validator/drivers";
import {
  createLibp2pWire,
  createLog,
  LinkControl,
  openDisk,
  openTable,
  systemClock,
  systemTimers,
  type Logs,
} from "#io";
import { ThreadMiner } from "./miner/thread-miner.ts";
import type { Log, ObservedWire } from "#ports";
import { openBasics, type Basics, type Closing, type OuterWorld, type Run } from "./chain-run.ts";
import type { MetricsRegistry } from "./metrics/metrics.ts";
import { createRpcServer, type NodeInfo, type RpcBackend } from "#api/comet";
import { InDoubtCount } from "./metrics/in-doubt-count.ts";
import { openServices, type Served } from "./open-services.ts";
import { chainSideOf, openExplorer } from "./explorer/open-explorer.ts";
import { openCluster } from "./cluster/open-cluster.ts";
import { refuseCometbftData } from "./cometbft/other-engine.ts";
import { runOnCometbft } from "./cometbft/run-on-cometbft.ts";
import { runWithoutChain } from "./run-without-chain.ts";
import { openFailover } from "./failover/failover.ts";
import { explainStart } from "./explain-start.ts";
import { runSigning } from "./failover/run-signing.ts";
import { assertLimits } from "./limit-relations.ts";
import { createLimits } from "./limits-table.ts";
import { measuredWire } from "./metrics/measured-wire.ts";
import { createBackend } from "./node-backend.ts";
import { logEvents } from "./log-events.ts";
import { encodeNodeInfo } from "./peer-info.ts";
import { recordMetrics } from "./metrics/record-metrics.ts";
import { ClusterReader } from "./storage/cluster-reader.ts";
import { syncStateIfNew } from "./sync-state-if-new.ts";
import { saveUpgradeInfo, skipHeightsFrom, upgradeOptions } from "./upgrades/node-upgrades.ts";
import { watchProgress } from "./watch-progress.ts";

export interface StartOptions {
  readonly home: string;
  /** By key, as `{"p2p.laddr": "tcp://…"}`. */
  readonly flags: Readonly<Record<string, string>>;
  /** Heights whose planned upgrades are skipped, as typed. */
  readonly unsafeSkipUpgrades?: readonly string[];
  /** Before an upgrade that this release lacks, close everything but do not exit. */
  readonly awaitUpgrade?: boolean;
  /** Replaces the ports of `#io`, so that tests can observe writes and sends. */
  readonly world?: OuterWorld;
  /** If the caller has created them: a process may do so only once. */
  readonly logs?: Logs;
  /** Stops the node with a failure once it resolves, so that its supervisor starts it again. */
  readonly restart?: Promise<void>;
}

const outerWorld: OuterWorld = { openDisk, openTable, createWire: createLibp2pWire };
const world = { clock: systemClock, timers: systemTimers };
/** How long a clean stop may take before the process exits anyway. */
const stopMsMax = 2_000;
const awaitedStopMsMax = 60_000;

/** Resolves when the node runs. @throws ConfigError before anything is written; CommandError */
export async function start(options: StartOptions): Promise<void> {
  const { home, flags, world: outer = outerWorld } = options;
  const sources = { home, flags, environment: process.env, checkGenesis };
  const withChain = hasChain(sources) ? loadNode(sources) : undefined;
  const setup = withChain ?? loadDataNode(sources);
  const skipHeights = skipHeightsFrom(options.unsafeSkipUpgrades ?? [], setup.config);
  const logOptions = logOptionsOf(setup.config);
  const logs = options.logs ?? createLog(logOptions);
  const log = logs.module("node");
  const closing: Closing = [];
  const { paths } = setup.config;
  clearAwaitedUpgrade(paths);
  const awaits = options.awaitUpgrade === true;
  const startEnded = Promise.withResolvers<void>();
  const stop = stopper(closing, { paths, log, awaits, startEnded: startEnded.promise });
  for (const signal of ["SIGTERM", "SIGINT"]) process.on(signal, () => void stop());
  void options.restart?.then(() => stop({}));
  logStart(log, { paths, withChain });
  const failed = (error: unknown): void => {
    log.write("error", "the node cannot go on", { err: explainStart(error, setup) });
    void stop({ error });
  };
  try {
    const [links, reader] = [new LinkControl(), new ClusterReader()];
    const parts = { outer, skipHeights, logs, logOptions, links, reader, closing, failed };
    if (withChain === undefined) await runWithoutChain({ ...parts, setup });
    else await runChain({ ...parts, setup: withChain });
  } catch (error) {
    if (awaits && error instanceof UpgradeMissing) return failed(error);
    // Exit, rather than leave a validator running that nobody can reach or stop.
    await closeAll(closing, log);
    saveUpgradeInfo(error, { paths, log, awaits: false });
    setTimeout(() => process.exit(1), stopMsMax).unref();
    throw explainStart(error, setup);
  } finally {
    startEnded.resolve();
  }
}

export function logOptionsOf({ general }: NodeSetup["config"]): Run["logOptions"] {
  const { logLevels: levels, logFormat } = general;
  const formatHere = process.stdout.isTTY ? "plain" : "json";
  return { levels, format: logFormat === "auto" ? formatHere : logFormat };
}

function logStart(
  log: Log,
  { paths, withChain }: { readonly paths: HomePaths; readonly withChain: NodeSetup | undefined },
): void {
  const chainId = withChain?.genesis.chainId;
  log.write("info", "starting", { chainId, home: paths.home, pid: process.pid });
}

function runChain(parts: Run): Promise<void> {
  return parts.setup.config.chain.engine === "embedded" ? run(parts) : runOnCometbft(parts);
}

/** The node's opened ports and resources. */
interface Opened {
  readonly ports: NodePorts & { readonly wire: ObservedWire };
  readonly crypto: Crypto;
  readonly metrics: MetricsRegistry;
  readonly info: Basics["info"];
  readonly keys: Basics["keys"];
  readonly createWire: (info: NodeInfo) => Promise<ObservedWire>;
}

async function run(parts: Run): Promise<void> {
  const { setup, outer, logs, closing, failed } = parts;
  const { config, genesis, validatorKey } = setup;
  const wireLimits = { inboundMax: config.p2p.inboundPeersMax };
  assertLimits(createLimits({ mempool: mempoolLimitsOf(setup), wire: wireLimits }));
  const opened = await openPorts(parts);
  const { ports, crypto, metrics, info, keys } = opened;
  await syncStateIfNew({ ...parts, ...opened });
  const state = await loadState(ports.applicationTable, { versionsMax: config.state.versionsMax });
  const application = createApplication({
    state,
    time: await loadBlockTime(ports.chainTable),
    crypto,
    engine: genesis.engine,
    node: { gasPrices: config.app.gasPricesMin, ...upgradeOptions(parts, info) },
  });
  const failover = await openFailover({ ...parts, ports });
  const node = await openNode({
    ports,
    genesis,
    application,
    crypto,
    secretKey: validatorKey.secretKey,
    keys,
    sharedRecord: failover?.group,
    timeouts: timeoutsOf(setup),
    rewardAddress: config.consensus.miningAddress,
    mempool: mempoolLimitsOf(setup),
    blocksKept: config.app.blocksKeptMin,
    ...(outer.walSegmentBytes === undefined ? {} : { walSegmentBytes: outer.walSegmentBytes }),
    failed,
  });
  closing.unshift(() => node.stop());
  const snapshots = await SnapshotServer.open({ ...config.snapshots, ports, node, state, failed });
  closing.unshift(() => snapshots.stop());
  const { wire, clock } = ports;
  recordMetrics({ node, metrics, wire, clock });
  const log = logs.module("consensus");
  logEvents(node, log);
  const unwatch = watchProgress({ ...world, node, wire, log });
  closing.unshift(() => Promise.resolve(unwatch()));
  if (state.latest().version === 0n) logWaitForGenesis(parts);
  await node.start();
  closing.unshift(await runSigning({ node, failover, metrics }));
  const inDoubt = new InDoubtCount(metrics);
  const listeners = [`Listener(@${textFromTcpAddress(config.p2p.listen)})`];
  const described = { info: inDoubt.shownIn(info), genesisText: setup.genesisText, listeners };
  const engine = createBackend({ ...world, ...described, node, application, wire });
  const rpcPort = await openServices(parts, { ...opened, engine, listen: rpcOf(engine, parts) });
  const explorer = await openExplorer(parts, chainSideOf({ node, failover, info, rpcPort }));
  const { chainId } = genesis;
  logs.module("node").write("info", "running", { chainId, rpcPort, nodeId: info.id });
  // The chain comes first: its next block does not wait for the data.
  const chainSide = { failover, inDoubt, engine, crypto, wire, explorer };
  await openCluster({ ...parts, metrics }, chainSide);
}

function logWaitForGenesis({ setup: { genesis }, logs }: Run): void {
  if (genesis.genesisTime <= world.clock.now()) return;
  const facts = { genesisTime: timeToRfc3339(genesis.genesisTime) };
  logs.module("node").write("info", "no block before the time of genesis: waiting", facts);
}

async function openPorts(parts: Run): Promise<Opened> {
  const { setup, outer, logs, links } = parts;
  const { config, genesis, nodeKey } = setup;
  const { chainId } = genesis;
  const { crypto, metrics, info, proofs, keys, open } = await openBasics(parts);
  const isDev = info.other["dev"] === "true";
  const createWire = (told: NodeInfo): Promise<ObservedWire> =>
    outer.createWire({
      secretKey: nodeKey.secretKey,
      chainId,
      listen: textFromTcpAddress(config.p2p.listen),
      peers: config.p2p.persistentPeers.map(textFromPeerAddress),
      log: logs.module("p2p"),
      limits: { inboundMax: config.p2p.inboundPeersMax, outboundMax: config.p2p.outboundPeersMax },
      introduction: encodeNodeInfo(told),
      ...(isDev ? { control: links } : {}),
    });
  const miner = new ThreadMiner(parts.failed);
  parts.closing.unshift(() => miner.stop());
  const ports = withWriteBehind({
    ...world,
    disk: await outer.openDisk(config.paths.data),
    chainTable: await open("chain.db"),
    applicationTable: await open("application.db"),
    indexTable: await open("index.db"),
    wire: measuredWire(await createWire(info), metrics),
    log: logs.module("consensus"),
    metrics,
    proofs,
    miner,
  });
  refuseCometbftData(ports.applicationTable, config);
  return { ports, crypto, metrics, info, keys, createWire };
}

function rpcOf(backend: RpcBackend, { setup, closing }: Run): Served["listen"] {
  return async (listener) => {
    const rpc = createRpcServer({ ...listener, backend, settings: setup.config.rpc });
    const port = await rpc.start();
    closing.unshift(() => rpc.stop());
    return port;
  };
}

function timeoutsOf({ config }: NodeSetup): NodeOptions["timeouts"] {
  const { consensus } = config;
  return {
    proposeMs: consensus.proposeTimeoutMs,
    proposeDeltaMs: consensus.proposeTimeoutDeltaMs,
    prevoteMs: consensus.prevoteTimeoutMs,
    prevoteDeltaMs: consensus.prevoteTimeoutDeltaMs,
    precommitMs: consensus.precommitTimeoutMs,
    precommitDeltaMs: consensus.precommitTimeoutDeltaMs,
    commitMs: consensus.commitTimeoutMs,
  };
}

function mempoolLimitsOf({ config }: NodeSetup): NodeOptions["mempool"] {
  const { mempool } = config;
  return {
    txsMax: mempool.txsMax,
    // Pooled transactions are kept decoded, so cap the larger limits of earlier configurations.
    poolBytesMax: Math.min(mempool.bytesMax, executionLimits.transactionBytesRemembered),
    txBytesMax: mempool.txBytesMax,
    cacheHashesMax: mempool.cacheSize,
    senderTxsMax: mempool.txsPerSenderMax,
  };
}

/** Closes everything in reverse order, once, and ends the process. */
function stopper(
  closing: Closing,
  parts: Parameters<typeof saveUpgradeInfo>[1] & { readonly startEnded: Promise<void> },
): (failure?: { readonly error?: unknown }) => Promise<void> {
  const { log, awaits } = parts;
  let state: "running" | "stopping" | "waiting" = "running";
  let isAskedToEnd = false;
  const closeInTime = async (error: unknown): Promise<void> => {
    // Cosmovisor may not switch releases for a process that has ended, so allow a slow close.
    const isAwaited = awaits && error instanceof UpgradeMissing;
    const cancel = systemTimers.after(isAwaited ? awaitedStopMsMax : stopMsMax, () => {
      saveUpgradeInfo(error, { ...parts, awaits: false });
      process.exit(1);
    });
    // This process lives on, so a start in progress would open more data while it is being copied.
    if (isAwaited) await parts.startEnded;
    await closeAll(closing, log);
    cancel();
  };
  return async (failure) => {
    isAskedToEnd ||= failure === undefined;
    if (state === "waiting" && isAskedToEnd) process.exit(0);
    if (state !== "running") return;
    state = "stopping";
    const error = failure?.error;
    await closeInTime(error);
    log.write("info", "stopped");
    const isSaved = saveUpgradeInfo(error, parts);
    if (!isSaved || !awaits || isAskedToEnd) process.exit(failure === undefined ? 0 : 1);
    state = "waiting";
    log.write("info", "waiting to be replaced by the release that has the upgrade");
    // Nothing else keeps the process alive.
    setInterval(() => undefined, awaitedStopMsMax);
  };
}

async function closeAll(closing: Closing, log: Log): Promise<void> {
  // A copy, since a start in progress still adds to the front.
  for (const close of closing.slice()) {
    try {
      await close();
    } catch (error) {
      log.write("error", "something did not close", { err: error });
    }
  }
}
