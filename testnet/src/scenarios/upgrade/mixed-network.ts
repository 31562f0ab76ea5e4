/**
 * A network whose nodes each run one of two releases. The earlier one writes the homes. The first
 * cluster has three members with failover and TLS, and every other cluster has one node.
 */
import { execFile } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { defined } from "@pyralog/chain/base";
import { failoverPath, homePaths, loadNodeKey, orThrow } from "@pyralog/node/config";
import {
  findPorts,
  NodeProcess,
  planNamed,
  rpcUrl,
  settingsOf,
  type NetworkNode,
  type NodePlan,
} from "#processes";

export type Release = "earlier" | "this";

export interface MixedOptions {
  /** A folder for the homes and certificates. */
  readonly root: string;
  /** The earlier release's folder. */
  readonly earlier: string;
  readonly clusters: number;
  readonly basePort: number;
}

/** Long enough for the wallets to vote on a busy machine. */
export const votingSeconds = 90;

const run = promisify(execFile);
const own = fileURLToPath(new URL("../../../../", import.meta.url));
const stopMsMax = 10_000;

export class MixedNetwork {
  readonly root: string;
  readonly home: string;
  readonly certificate: string;
  readonly members: readonly NetworkNode[];
  readonly others: readonly NetworkNode[];
  readonly #folders: Readonly<Record<Release, string>>;
  readonly #processes = new Map<NetworkNode, NodeProcess>();

  static async create(options: MixedOptions): Promise<MixedNetwork> {
    const { root, clusters } = options;
    const others = Array.from({ length: clusters - 1 }, (_, index) => `c${index + 1}n0`);
    const names = ["c0n0", "c0n1", "c0n2", ...others];
    const { basePort } = await findPorts({ clusters: names.length, basePort: options.basePort });
    const plans = planNamed({ home: join(root, "net"), names, basePort });
    const network = new MixedNetwork(options, plans);
    await network.#writeHomes(clusters);
    await network.#configure(plans);
    return network;
  }

  private constructor({ root, earlier }: MixedOptions, plans: readonly NodePlan[]) {
    this.root = root;
    this.home = join(root, "net");
    this.certificate = join(root, "server.pem");
    this.#folders = { earlier, this: own };
    const nodes = plans.map((plan) => ({
      name: plan.name,
      home: plan.home,
      pid: null,
      rpc: rpcUrl(plan),
      p2p: plan.p2pPort,
      metrics: `http://127.0.0.1:${plan.metricsPort}/metrics`,
      etcd: `127.0.0.1:${plan.dataPort}`,
    }));
    this.members = nodes.slice(0, 3);
    this.others = nodes.slice(3);
    for (const node of nodes) {
      this.#processes.set(
        node,
        new NodeProcess({ ...node, settings: {}, exited: () => undefined }),
      );
    }
  }

  get nodes(): readonly NetworkNode[] {
    return [...this.#processes.keys()];
  }

  process(node: NetworkNode): NodeProcess {
    return defined(this.#processes.get(node), "the node is of this network");
  }

  start(node: NetworkNode, release: Release): void {
    this.process(node).start(release === "this" ? {} : { entry: this.#pyralogd(release) });
  }

  async stop(nodes = this.nodes): Promise<void> {
    await Promise.all(nodes.map((node) => this.process(node).stop(stopMsMax)));
  }

  async pyralogd(release: Release, ...words: readonly string[]): Promise<string> {
    return (await run(process.execPath, [this.#pyralogd(release), ...words])).stdout;
  }

  #pyralogd(release: Release): string {
    return join(this.#folders[release], "node/bin/pyralogd.js");
  }

  async #writeHomes(clusters: number): Promise<void> {
    const source = join(this.#folders.earlier, "testnet/src/processes/local-network.ts");
    const genesisPatch = join(this.root, "genesis-patch.json");
    const params = { voting_period: `${votingSeconds}s` };
    writeFileSync(genesisPatch, JSON.stringify({ app_state: { gov: { params } } }));
    const shape = { home: this.home, clusters, nodes: 3, genesisPatch };
    const program = `
      const { openLocalNetwork } = await import(${JSON.stringify(pathToFileURL(source))});
      await openLocalNetwork(${JSON.stringify(shape)});`;
    await run(process.execPath, ["--input-type=module", "--eval", program]);
    for (const { home } of this.others) {
      rmSync(failoverPath(home));
      rmSync(join(homePaths(home).data, "sign-group"));
    }
  }

  /** Everything goes into the settings files, which both releases must then accept. */
  async #configure(plans: readonly NodePlan[]): Promise<void> {
    const key = join(this.root, "server.key");
    await run("openssl", [
      ..."req -x509 -newkey ed25519 -nodes -days 2 -subj /CN=c0".split(" "),
      ..."-addext subjectAltName=IP:127.0.0.1".split(" "),
      "-keyout",
      key,
      "-out",
      this.certificate,
    ]);
    const all = plans.map((plan) => {
      return { ...plan, peerId: orThrow(loadNodeKey(homePaths(plan.home).nodeKey)).peerId };
    });
    const tls = { "cluster.cert_file": this.certificate, "cluster.key_file": key };
    for (const node of all) {
      // The earlier release lacks these settings.
      const {
        "sql.postgres_laddr": _postgres,
        "cluster.anchor_interval": _anchors,
        ...known
      } = settingsOf(node, all);
      const settings = {
        ...known,
        ...(node.cluster === "c0" ? tls : {}),
        "explorer.laddr": "",
        "rollup.sequencer": "false",
      };
      const pairs = Object.entries(settings).map(([name, value]) => `${name}=${value}`);
      await this.pyralogd("earlier", "config", "set", "--home", node.home, ...pairs);
    }
  }
}
