/**
 * One run of a local network. The nodes start concurrently, while the wallet's keys are written.
 * After `stop`, every port is free and all state is saved for the next run.
 */
import { join } from "node:path";
import type { Upgrade } from "@pyralog/chain/execution";
import { awaitHeights } from "./await-heights.ts";
import { controlPath, isControlled, serveControl, type OrderFor } from "./control.ts";
import { fillKeystore, operatorName, type DevAccount } from "./dev-accounts.ts";
import { diskFull, isDiskFull } from "./disk-full.ts";
import { lastLogLine } from "./last-log-line.ts";
import { clearLeftovers } from "./leftovers.ts";
import { openLocalNetwork, type LocalNetwork, type NetworkOptions } from "./local-network.ts";
import {
  hasChain,
  loadNetworkFile,
  saveNetworkFile,
  type NetworkCluster,
  type NetworkFile,
  type NetworkNode,
} from "./network-file.ts";
import { NetworkError } from "./network-error.ts";
import { createCluster } from "./new-cluster.ts";
import { logPath } from "./log-file.ts";
import type { NodeExit, NodeProcessOptions } from "./node-process.ts";
import type { Around } from "./new-member.ts";
import { companionsOf } from "./outside/companions.ts";
import { chooseDataEngine, placeEtcd, runsEtcd, type DataEngine } from "./outside/etcd.ts";
import { outsideEtcdOf, type OutsideEtcd } from "./outside-etcd.ts";
import {
  explorerUrl,
  metricsUrl,
  placeOf,
  planNamed,
  postgresUrl,
  rpcUrl,
  walletAddresses,
  type NodePlan,
  type NodeWithPeer,
} from "./plan.ts";
import { findPorts, withFreePorts } from "./ports.ts";
import { awaitServing } from "./serving-nodes.ts";
import { describeShards, enrolShards, openShards } from "./shards/local-shards.ts";
import { Supervisor, type NodeReport } from "./supervisor.ts";

export interface SessionOptions extends NetworkOptions, Pick<NodeProcessOptions, "faucet"> {
  readonly basePort: number;
  readonly shards?: number | undefined;
  /** Defaults to the existing engine, or the embedded one. */
  readonly dataEngine?: DataEngine | undefined;
  /** How long to wait without progress for the first new block; two minutes by default. */
  readonly readyTimeoutMs?: number;
  /** Called periodically until the network is ready. */
  readonly waiting?: (missing: string) => void;
  /** Called when a node exits unexpectedly. */
  readonly exited: (exit: NodeExit) => void;
}

const readyTimeoutDefaultMs = 120_000;

export class Session {
  /** The port that was taken, if the whole block had to move. */
  readonly portTaken: number | undefined;
  readonly upgrades: readonly Upgrade[];
  readonly #home: string;
  readonly #network: LocalNetwork;
  readonly #basePort: number;
  #accounts: readonly DevAccount[];
  #nodes: readonly NodeWithPeer[];
  readonly #shards: readonly NodeWithPeer[];
  #outside: ReadonlyMap<string, OutsideEtcd | undefined> = new Map();
  #isAdding = false;
  readonly #supervisor: Supervisor;
  readonly #readyTimeoutMs: number;
  readonly #waiting: (missing: string) => void;
  readonly #exits: NodeExit[] = [];
  #control: { close(): void } | undefined;
  #stopping = false;

  private constructor(parts: {
    readonly options: SessionOptions;
    readonly network: LocalNetwork;
    readonly basePort: number;
    readonly portTaken: number | undefined;
    readonly plans: readonly NodePlan[];
    readonly shards: readonly NodeWithPeer[];
  }) {
    const { options, network, basePort, plans } = parts;
    this.#accounts = network.accounts;
    this.portTaken = parts.portTaken;
    this.upgrades = network.upgrades;
    this.#home = options.home;
    this.#readyTimeoutMs = options.readyTimeoutMs ?? readyTimeoutDefaultMs;
    this.#waiting = options.waiting ?? (() => undefined);
    this.#network = network;
    this.#basePort = basePort;
    this.#nodes = plans.map((plan) => ({ ...plan, peerId: network.peerIds.get(plan.name) ?? "" }));
    this.#shards = parts.shards;
    this.#supervisor = new Supervisor({
      nodes: [...this.#nodes, ...this.#shards],
      faucet: options.faucet,
      companionsOf,
      spawned: () => void this.#saveIfItCan(),
      exited: (exit) => {
        if (this.#stopping) return;
        this.#saveIfItCan();
        if (exit.expected) return;
        this.#exits.push(exit);
        options.exited(exit);
      },
    });
  }

  /** Opens or makes the network and starts its nodes. @throws NetworkError, ConfigError */
  static async start(options: SessionOptions): Promise<Session> {
    const { home } = options;
    await refuseSecondRun(home);
    const dataEngine = chooseDataEngine(options);
    const network = await openLocalNetwork(options);
    const { basePort, taken } = await findPorts({
      clusters: network.peerIds.size,
      basePort: options.basePort,
    });
    const planned = planNamed({ home, names: [...network.peerIds.keys()], basePort });
    const plans = await Promise.all(planned.map(withFreePorts));
    if (dataEngine === "etcd") placeEtcd(plans);
    const after = Math.max(...plans.map(({ p2pPort }) => p2pPort));
    const shards = await openShards({ ...options, ...network, basePort: after });
    const session = new Session({ options, network, basePort, portTaken: taken, plans, shards });
    try {
      session.#supervisor.startAll();
      session.#save();
      session.#control = await serveControl(controlPath(home), (order) => session.#carry(order));
      return session;
    } catch (error) {
      await session.stop();
      throw error;
    }
  }

  get accounts(): readonly DevAccount[] {
    return this.#accounts;
  }

  /** Resolves when every node answers, each has seen a new block, and the keys can be used. */
  async ready(): Promise<void> {
    const [root] = this.#nodes;
    if (this.#shards.length > 0 || !hasChain(this.#network)) await this.#serving();
    if (root !== undefined && !this.#stopping) await enrolShards(this.#shards, root);
    if (!hasChain(this.#network)) return;
    const [first] = await Promise.all([
      this.#heights(() => true),
      fillKeystore(this.#home, this.accounts),
    ]);
    const begun = this.#network.fresh ? 0n : first.reduce((a, b) => (a > b ? a : b), 0n);
    await this.#heights((height) => height > begun);
  }

  network(): NetworkFile {
    const { mode, chainId, prefix, denom } = this.#network;
    return {
      mode,
      chainId,
      prefix,
      denom,
      basePort: this.#basePort,
      pid: process.pid,
      control: controlPath(this.#home),
      nodesPerCluster: this.#network.nodesPerCluster,
      clusters: this.#clusters(),
      ...describeShards(this.#shards, this.reports()),
      accounts: this.accounts.map(({ name, address, hex }) => ({ name, address, hex })),
    };
  }

  reports(): readonly NodeReport[] {
    return this.#supervisor.reports();
  }

  async stop(): Promise<void> {
    if (this.#stopping) return;
    this.#stopping = true;
    this.#control?.close();
    await this.#supervisor.stopAll();
    this.#saveIfItCan();
  }

  /** @throws NetworkError `DISK_FULL` if no node runs and the disk has no room for them. */
  assertRoom(): void {
    const lives = this.reports().some(({ state }) => state !== "exited");
    if (!lives && isDiskFull(this.#home, this.#nodes.length)) throw diskFull(this.#home);
  }

  #save(): void {
    this.#outside = new Map(this.#nodes.map((node) => [node.name, outsideEtcdOf(node)]));
    const network = this.network();
    saveNetworkFile(this.#home, this.#stopping ? { ...network, pid: null } : network);
  }

  /**
   * A failed save is tolerated: nodes do not need the file, and a reader of a stale one simply
   * fails to connect.
   */
  #saveIfItCan(): boolean {
    try {
      this.#save();
      return true;
    } catch {
      return false;
    }
  }

  #clusters(): readonly NetworkCluster[] {
    const reports = new Map(this.reports().map((report) => [report.name, report]));
    const fileNode = (node: NodeWithPeer): NetworkNode => ({
      name: node.name,
      home: node.home,
      pid: reports.get(node.name)?.pid ?? null,
      programs: reports.get(node.name)?.programs ?? {},
      rpc: hasChain(this.#network) ? rpcUrl(node) : "",
      p2p: node.p2pPort,
      metrics: metricsUrl(node),
      explorer: explorerUrl(node),
      etcd: `127.0.0.1:${node.dataPort}`,
      ...(this.#outside.get(node.name) ?? { postgres: postgresUrl(node) }),
      ...(hasChain(this.#network) ? walletAddresses(node) : {}),
      ...(this.#network.mode === "single"
        ? {}
        : { federation: `${node.peerId}@127.0.0.1:${node.federationPort}` }),
    });
    const clusters = Map.groupBy(this.#nodes, ({ name }) => placeOf(name).cluster);
    return [...clusters].map(([number, nodes]) => {
      const operator = this.accounts.find(({ name }) => name === operatorName(number));
      return { name: `c${number}`, operator: operator?.address ?? "", nodes: nodes.map(fileNode) };
    });
  }

  /** Waits until every node's height is right. @throws NetworkError `NODE_FAILED`, `NOT_READY` */
  async #heights(isRight: (height: bigint) => boolean): Promise<readonly bigint[]> {
    const end = await awaitHeights({
      nodes: this.#nodes,
      isRight,
      idleMsMax: this.#readyTimeoutMs,
      isOver: () => this.#isOver(),
      waiting: this.#waiting,
    });
    if ("heights" in end) return end.heights;
    throw this.#notReady(end.missing);
  }

  async #serving(): Promise<void> {
    const isOver = (): boolean => this.#isOver();
    const nodes = [...this.#nodes, ...this.#shards];
    const silent = await awaitServing(nodes, { isOver, timeoutMs: this.#readyTimeoutMs });
    if (silent.length > 0) throw this.#notReady(`${silent.join(", ")} to have a leader`);
  }

  /** @throws NetworkError `NODE_FAILED` */
  #isOver(): boolean {
    const [failed] = this.#exits;
    if (failed !== undefined) throw this.#failure(failed);
    return this.#stopping;
  }

  #failure({ name, log = this.#logOf(name) }: NodeExit): NetworkError {
    return new NetworkError({
      code: "NODE_FAILED",
      message: `${name} ended before the network was ready: ${lastLogLine(log)} (see ${log})`,
      facts: { node: name },
    });
  }

  #notReady(missing: string): NetworkError {
    const seconds = this.#readyTimeoutMs / 1000;
    return new NetworkError({
      code: "NOT_READY",
      message:
        `no block, and nothing new for ${seconds} s while waiting for ${missing}; ` +
        `the logs lie in ${this.#home}/*/logs`,
    });
  }

  #logOf(name: string): string {
    return logPath(this.#nodes.find((node) => node.name === name)?.home ?? join(this.#home, name));
  }

  async #carry(asked: OrderFor): Promise<string> {
    const text = await this.#carryOut(asked);
    if (asked.order !== "ping") this.#saveIfItCan();
    return text;
  }

  async #carryOut({ order, node, sides, lagMs }: OrderFor): Promise<string> {
    switch (order) {
      case "ping":
        return "running";
      case "kill":
        await this.#supervisor.kill(node);
        return (
          `${node} is killed, as by a power cut; ` +
          `\`npx pyralog-testnet restart ${node}\` brings it back`
        );
      case "restart":
        await this.#supervisor.restart(node);
        return `${node} is started again`;
      case "pause":
        this.#supervisor.pause(node);
        return `${node} is frozen; \`npx pyralog-testnet resume ${node}\` lets it go on`;
      case "resume":
        this.#supervisor.resume(node);
        return `${node} goes on`;
      case "partition":
        return `${this.#supervisor.part(sides)}; \`npx pyralog-testnet heal\` joins them again`;
      case "lag":
        return this.#supervisor.lag(node, lagMs);
      case "heal":
        this.#supervisor.heal();
        return "all links are whole and fast again";
      case "add-node":
        return this.#adding(() => this.#addNode(node));
      case "add-cluster":
        return this.#adding(() => this.#addCluster());
    }
  }

  /** Allows one addition at a time, since each takes the next free ports. */
  async #adding(add: () => Promise<string>): Promise<string> {
    if (this.#isAdding) {
      const message = "another node is being added; try again when it is there";
      throw new NetworkError({ code: "NODE_STATE", message });
    }
    this.#isAdding = true;
    return add().finally(() => {
      this.#isAdding = false;
    });
  }

  /** Returns the new node's name. */
  async #addCluster(): Promise<string> {
    const { node, accounts } = await createCluster({
      mode: this.#network.mode,
      ...this.#around(),
      prefix: this.#network.prefix,
      accounts: this.#accounts,
    });
    this.#accounts = accounts;
    if (this.#nodes.some((one) => runsEtcd(one))) placeEtcd([node]);
    this.#startNew(await withFreePorts(node));
    return node.name;
  }

  async #addNode(cluster: string): Promise<string> {
    // Imported lazily, so that a network starts sooner.
    const { createMember, promoteMember } = await import("./new-member.ts");
    const node = await createMember({ ...this.#around(), cluster });
    this.#startNew(await withFreePorts(node));
    this.#saveIfItCan();
    const isOver = (): boolean =>
      this.reports().some(({ name, state }) => name === node.name && state === "exited");
    await promoteMember({ ...this.#around(), cluster }, { node, isOver });
    return `${node.name} has learned what ${cluster} knows, and votes in it from now on`;
  }

  #around(): Pick<Around, "basePort" | "home" | "nodes"> {
    return { home: this.#home, basePort: this.#basePort, nodes: this.#nodes };
  }

  #startNew(node: NodeWithPeer): void {
    this.#nodes = [...this.#nodes, node];
    this.#supervisor.add(node);
    if (!this.#stopping) this.#supervisor.start(node.name);
  }
}

async function refuseSecondRun(home: string): Promise<void> {
  const network = loadNetworkFile(home);
  if (network === undefined) return;
  if (await isControlled(network.control)) {
    throw new NetworkError({
      code: "NETWORK_RUNNING",
      message:
        `the network of ${home} runs already, in process ${network.pid ?? 0}; ` +
        "stop it there with Ctrl-C, or start another one with --home DIR",
    });
  }
  await clearLeftovers(network);
}
