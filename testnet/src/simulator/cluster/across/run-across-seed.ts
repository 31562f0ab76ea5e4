/**
 * Runs one seed of several clusters joined by a chain. Users pay between clusters while members
 * crash and messages are lost. After healing, each transaction must be applied in all its clusters
 * or in none.
 */
import { violation } from "#checkers";
import { accountsPerCluster, initialBalance, openingTxn } from "./accounts.ts";
import type { AcrossSeedOptions } from "./across-options.ts";
import { checkAcross, checkSame } from "./check-across.ts";
import { Histories } from "./histories.ts";
import { healMsMax, JoinedClusters, membersOf, type Coordinator } from "./joined-clusters.ts";
import { MarketRun } from "./market-run.ts";
import { Payer } from "./payer.ts";
import { SimChain, simSender } from "./sim-chain.ts";

export interface AcrossSeedResult {
  readonly options: AcrossSeedOptions;
  readonly violation: Error | undefined;
  readonly committed: number;
  readonly aborted: number;
  readonly heights: number;
  readonly simulatedMs: number;
}

export async function runAcrossSeed(
  options: AcrossSeedOptions,
  log?: (line: string) => void,
): Promise<AcrossSeedResult> {
  const run = options.isShielded
    ? await MarketRun.create(options, log)
    : new AcrossRun(options, log);
  const { world } = run.joined;
  let found: Error | undefined;
  try {
    await world.finish(() => run.play());
  } catch (error) {
    found = error instanceof Error ? error : new Error(String(error));
  }
  const committed = committedIn(run.chain);
  return {
    options,
    violation: found,
    committed,
    aborted: run.chain.outcomes.size - committed,
    heights: Number(run.chain.height),
    simulatedMs: world.nowMs,
  };
}

function committedIn({ outcomes }: Coordinator): number {
  return [...outcomes.values()].filter(Boolean).length;
}

class AcrossRun {
  readonly chain = new SimChain();
  readonly joined: JoinedClusters;
  readonly #payers: readonly Payer[];
  readonly #histories: Histories;

  constructor(options: AcrossSeedOptions, log?: (line: string) => void) {
    const { seed, payers } = options;
    const { chain } = this;
    this.joined = new JoinedClusters({ ...options, chain }, log);
    const { clusters } = this.joined;
    this.#payers = Array.from(
      { length: payers },
      (_, index) => new Payer({ name: `p${index}`, seed: seed * 1_000 + index, clusters, chain }),
    );
    this.#histories = new Histories({ clusters, chain, seed });
  }

  async play(): Promise<void> {
    const { joined } = this;
    const grant = {
      account: simSender,
      prefix: new Uint8Array(0),
      isReadOnly: false,
      price: undefined,
    };
    const opening = [{ txn: openingTxn() }, { changeGrant: { grant, isRevoked: false } }];
    await joined.run(async () => {
      await Promise.all(joined.clusters.map((cluster) => joined.propose(cluster, opening)));
      await joined.disturb([...this.#payers, this.#histories]);
      await joined.settle();
      await this.#payOnce();
      await this.#histories.finish();
    });
    this.#check();
  }

  /** Checks that payments commit again after healing. */
  async #payOnce(): Promise<void> {
    const endMs = this.joined.world.nowMs + healMsMax;
    const before = committedIn(this.chain);
    while (committedIn(this.chain) === before) {
      if (this.joined.world.nowMs > endMs)
        throw violation("LIVENESS", { what: "no payment goes through" });
      await this.#payers[0]?.pay();
      await this.joined.settle();
    }
  }

  #check(): void {
    const members = this.joined.clusters.map(membersOf);
    for (const all of members) checkSame(all);
    this.#histories.check(members.flatMap(([first]) => (first === undefined ? [] : [first])));
    checkAcross({
      members: members.flatMap(([first]) => (first === undefined ? [] : [first])),
      chain: this.chain,
      payments: this.#payers.flatMap(({ payments }) => payments),
      readings: this.#payers.flatMap(({ readings }) => readings),
      total: this.joined.clusters.length * accountsPerCluster * initialBalance,
    });
  }
}
