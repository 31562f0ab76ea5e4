/** Several clusters in one simulated world, which follow one chain and send it their votes. */
import { createPrng, type Prng } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import {
  followChain,
  type ChainLink,
  type HeightsRead,
} from "@pyralog/node/federation/cross-cluster";
import { memberIdOf, type PreparedPart } from "@pyralog/node/cluster/machine";
import type { ClusterMember } from "@pyralog/node/cluster/drivers";
import { violation } from "#checkers";
import { SimWorld, type SimPorts } from "../../ports/index.ts";
import { ClusterFaults } from "../faults.ts";
import { Operator } from "../operator.ts";
import { SimCluster, textOfFacts } from "../sim-cluster.ts";
import type { AcrossSeedOptions } from "./across-options.ts";

/** The chain's side of the two-phase commit. Clusters are named by their index. */
export interface Coordinator {
  readonly height: bigint;
  readonly waitingCount: number;
  /** Whether each decided transaction committed. */
  readonly outcomes: ReadonlyMap<bigint, boolean>;
  participantOf(cluster: number): Pick<ChainLink, "cluster" | "open">;
  answer(cluster: number, parts: readonly PreparedPart[]): void;
  /** Produces the next height. */
  decide(): void;
  read(from: bigint): HeightsRead;
}

export interface Worker {
  work(isOver: () => boolean): Promise<void>;
}

const blockMs = 1_000;
/** The maximum delay before a node learns of a height. */
const lateMsMax = 1_500;
const wayMsMax = 2_000;
export const healMsMax = 60_000;
const lookEveryMs = 200;

export class JoinedClusters {
  readonly world: SimWorld;
  readonly clusters: readonly SimCluster[];
  readonly #options: AcrossSeedOptions;
  readonly #prng: Prng;
  readonly #chain: Coordinator;
  #isDone = false;

  constructor(
    options: AcrossSeedOptions & { readonly chain: Coordinator },
    log?: (line: string) => void,
  ) {
    const { seed, clusters } = options;
    this.#options = options;
    this.#chain = options.chain;
    this.#prng = createPrng(seed ^ 0xacc);
    this.world = new SimWorld({
      seed,
      log: ({ node, atMs, level, message, facts }) =>
        log?.(`${atMs.toFixed(0)} ${node} ${level} ${message} ${textOfFacts(facts)}`),
    });
    this.clusters = Array.from({ length: clusters }, (_, index) => {
      const opened = (member: ClusterMember, ports: SimPorts): void =>
        followChain(member, this.#linkFor(index, ports));
      const place = { world: this.world, prefix: `c${index}`, opened };
      return new SimCluster({ ...options.cluster, seed: seed + index, place });
    });
  }

  /** Starts the members and the chain, and stops the chain after `story`. */
  async run(story: () => Promise<void>): Promise<void> {
    for (const cluster of this.clusters) {
      for (const name of cluster.names) cluster.start(name);
    }
    const chain = this.#decide();
    // A chain that fails must end the run, not stall it.
    await Promise.race([story(), chain]);
    this.#isDone = true;
    await chain;
  }

  /** Repeats each request until it is acknowledged. */
  async propose(
    cluster: SimCluster,
    requests: readonly Partial<etcd.InternalRaftRequest>[],
  ): Promise<void> {
    for (const request of requests) {
      for (;;) {
        const [name] = cluster.running;
        const answer =
          name === undefined
            ? undefined
            : await cluster.attempt(name, (member) => member.propose(request));
        if (answer?.kind === "ok") break;
        await this.sleep(lookEveryMs);
      }
    }
  }

  /** Runs the workers among faults, and then heals the clusters. */
  async disturb(workers: readonly Worker[]): Promise<void> {
    const { cluster: options, seed } = this.#options;
    let isOver = false;
    const faults = this.clusters.map(
      (cluster, index) => new ClusterFaults(cluster, { ...options, seed: seed + index }),
    );
    const operators = this.clusters.map((cluster) => new Operator(cluster, options));
    const work = [...faults, ...operators, ...workers].map((one) => one.work(() => isOver));
    await this.sleep(options.faultyMs);
    isOver = true;
    await Promise.all(work);
    for (const one of faults) one.heal();
  }

  async #decide(): Promise<void> {
    while (!this.#isDone) {
      await this.sleep(blockMs);
      this.#chain.decide();
      const { height } = this.#chain;
      for (const cluster of this.clusters) {
        for (const name of cluster.names) {
          this.world.queue.after(this.#prng.below(lateMsMax), () => {
            void cluster.attempt(name, (member) => Promise.resolve(member.heightDecided(height)));
          });
        }
      }
    }
  }

  #linkFor(cluster: number, { timers }: SimPorts): ChainLink {
    const { answersLostPerMille } = this.#options;
    return {
      ...this.#chain.participantOf(cluster),
      limits: { deadlineHeightsMax: 100n, accountKeysMax: 1_000 },
      read: (from) =>
        new Promise((resolve) => {
          timers.after(1, () => resolve(this.#chain.read(from)));
        }),
      initialHeight: 1n,
      recall: () => Promise.reject(new Error("the simulated chain prunes no block")),
      answer: (parts) => {
        if (this.#prng.below(1_000) < answersLostPerMille) return;
        this.world.queue.after(this.#prng.below(wayMsMax), () =>
          this.#chain.answer(cluster, parts),
        );
      },
    };
  }

  /** Waits until nothing is pending in any cluster. */
  async settle(): Promise<void> {
    const endMs = this.world.nowMs + healMsMax;
    for (;;) {
      await this.sleep(lookEveryMs);
      const failure = this.clusters.find((cluster) => cluster.failure !== undefined)?.failure;
      if (failure !== undefined) throw failure;
      if (this.#chain.waitingCount === 0 && this.clusters.every(isAtRest)) return;
      if (this.world.nowMs < endMs) continue;
      const states = this.clusters.flatMap((cluster) =>
        membersOf(cluster).map(({ machine: { across } }) => {
          const ids = across.waiting().map(({ part }) => part.id);
          return `height ${across.height}, waiting ${ids.join(",")}`;
        }),
      );
      const { height, waitingCount } = this.#chain;
      throw violation("LIVENESS", { height, waitingCount, states: states.join("; ") });
    }
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.world.queue.after(ms, resolve);
    });
  }
}

/** Whether all members run, are at the same applied index, and hold no locks. */
function isAtRest(cluster: SimCluster): boolean {
  const members = membersOf(cluster);
  const applied = new Set(members.map((member) => member.status().raftAppliedIndex));
  const isFree = members.every(({ machine }) => machine.across.waiting().length === 0);
  return members.length > 0 && applied.size === 1 && isFree;
}

/** The cluster's members, according to its most advanced one. */
export function membersOf(cluster: SimCluster): readonly ClusterMember[] {
  const running = cluster.running.map((name) => ({ name, member: cluster.member(name) }));
  const [first] = running.toSorted((one, other) =>
    Number(other.member.status().raftAppliedIndex - one.member.status().raftAppliedIndex),
  );
  const present = first?.member.members().map(({ id }) => Number(id)) ?? [];
  return running
    .filter(({ name }) => present.includes(memberIdOf(name)))
    .map(({ member }) => member);
}
