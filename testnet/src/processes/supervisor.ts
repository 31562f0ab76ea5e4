/** All nodes of a local network: started side by side, stopped together within two seconds. */
import { Disturbances } from "./disturbances.ts";
import { NetworkError } from "./network-error.ts";
import {
  NodeProcess,
  type NodeExit,
  type NodeProcessOptions,
  type NodeState,
} from "./node-process.ts";
import { refuseLinkFaults } from "./outside/cometbft.ts";
import { OutsideProgram, type Companion } from "./outside/outside-program.ts";
import { isShardNode, settingsOf, type NodeWithPeer } from "./plan.ts";

export interface SupervisorOptions extends Pick<NodeProcessOptions, "faucet"> {
  readonly nodes: readonly NodeWithPeer[];
  readonly exited: (exit: NodeExit) => void;
  /** The programs beside a node. `all` returns the current nodes. */
  readonly companionsOf: (
    node: NodeWithPeer,
    all: () => readonly NodeWithPeer[],
  ) => readonly Companion[];
  /** Called when a program beside a node gets a new process id. */
  readonly spawned: () => void;
}

export interface NodeReport {
  readonly name: string;
  readonly state: NodeState;
  readonly pid: number | undefined;
  /** The process ids of the programs that run beside it, by name. */
  readonly programs: Readonly<Record<string, number>>;
}

interface Supervised {
  readonly plan: NodeWithPeer;
  readonly process: NodeProcess;
  readonly programs: readonly OutsideProgram[];
}

/** The rest of the two seconds is for reaping the processes. */
const stopTimeoutMs = 1600;

export class Supervisor {
  readonly #nodes = new Map<string, Supervised>();
  readonly #handlers: Omit<SupervisorOptions, "nodes">;
  readonly #disturbances = new Disturbances();

  constructor({ nodes, ...handlers }: SupervisorOptions) {
    this.#handlers = handlers;
    for (const plan of nodes) this.add(plan);
  }

  add(plan: NodeWithPeer): void {
    const { name, home } = plan;
    const process = new NodeProcess({ name, home, settings: {}, ...this.#handlers });
    const programs = this.#handlers
      .companionsOf(plan, () => this.#plans())
      .map((companion) => new OutsideProgram({ ...companion, ...this.#handlers, node: plan }));
    this.#nodes.set(name, { plan, process, programs });
  }

  startAll(): void {
    for (const name of this.#nodes.keys()) this.start(name);
  }

  async stopAll(): Promise<void> {
    await Promise.all([...this.#nodes.values()].map(stop));
  }

  start(name: string): void {
    const { plan, process, programs } = this.#node(name);
    for (const program of programs) program.start();
    process.start({ settings: this.#settingsOf(plan) });
    this.#tellLinks(name);
  }

  /** A node with its programs, or one program alone, as `c0n0.cometbft`. */
  async kill(name: string): Promise<void> {
    const alone = this.#program(name);
    if (alone !== undefined) return alone.stop(0);
    const { process, programs } = this.#node(name);
    await Promise.all([process.kill(), ...programs.map((program) => program.stop(0))]);
  }

  /** Stops the node first if it is running. */
  async restart(name: string): Promise<void> {
    const alone = this.#program(name);
    if (alone !== undefined) return alone.stop(stopTimeoutMs).then(() => alone.start());
    await stop(this.#node(name));
    this.start(name);
  }

  pause(name: string): void {
    this.#node(name).process.pause();
    for (const program of this.#node(name).programs) program.signal("SIGSTOP");
  }

  resume(name: string): void {
    this.#node(name).process.resume();
    for (const program of this.#node(name).programs) program.signal("SIGCONT");
  }

  part(sides: readonly (readonly string[])[] = []): string {
    refuseLinkFaults(this.#plans());
    const done = this.#disturbances.part(sides, this.#plans());
    this.#tellLinks();
    return done;
  }

  lag(name: string, lagMs = 0): string {
    refuseLinkFaults(this.#plans());
    this.#disturbances.lag(this.#node(name).plan.name, lagMs);
    this.#tellLinks();
    return `all that ${name} says and hears is ${lagMs} ms late`;
  }

  heal(): void {
    this.#disturbances.heal();
    this.#tellLinks();
  }

  reports(): readonly NodeReport[] {
    return [...this.#nodes.values()].map(({ process: { name, state, pid }, programs }) => ({
      name,
      state,
      pid,
      programs: Object.fromEntries(
        programs.flatMap((one) => (one.pid === undefined ? [] : [[one.name, one.pid]])),
      ),
    }));
  }

  #program(name: string): OutsideProgram | undefined {
    const [node = "", program] = name.split(".");
    return this.#nodes.get(node)?.programs.find((one) => one.name === program);
  }

  #node(name: string): Supervised {
    const node = this.#nodes.get(name);
    if (node !== undefined) return node;
    throw new NetworkError({
      code: "NODE_UNKNOWN",
      message: `there is no node "${name}"; these are: ${[...this.#nodes.keys()].join(", ")}`,
      facts: { node: name },
    });
  }

  /** The home's files have the ports of the first start; these settings have this run's. */
  #settingsOf(plan: NodeWithPeer): Readonly<Record<string, string>> {
    const all = this.#plans();
    // Shards seed from all nodes, but run no chain, so other nodes do not list them as peers.
    return settingsOf(plan, isShardNode(plan) ? all : all.filter((one) => !isShardNode(one)));
  }

  #plans(): readonly NodeWithPeer[] {
    return [...this.#nodes.values()].map(({ plan }) => plan);
  }

  /** Sends one node, or all, their link conditions. */
  #tellLinks(only?: string): void {
    const plans = this.#plans();
    for (const { plan, process } of this.#nodes.values()) {
      if (only !== undefined && plan.name !== only) continue;
      process.tell({ links: this.#disturbances.conditionsOf(plan, plans) });
    }
  }
}

async function stop({ process, programs }: Supervised): Promise<void> {
  await Promise.all([...programs, process].map((one) => one.stop(stopTimeoutMs)));
}
