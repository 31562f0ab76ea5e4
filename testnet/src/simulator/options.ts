/** What one seed draws: how many nodes, how they are linked, and what happens to them. */
import { createPrng, type Prng } from "@pyralog/chain/base";
import type { EngineName } from "@pyralog/chain/consensus";
import { describeByzantine, drawByzantine, type ByzantineOptions } from "./byzantine/index.ts";
import { faultKinds, isMembership, type FaultKind } from "./faults/fault-table.ts";
import type { SimTimeouts } from "./timeouts.ts";

export interface SeedOptions {
  readonly seed: number;
  /** Tendermint by default. */
  readonly engine?: EngineName;
  /** The case of the conformance suite that these options are. */
  readonly conformance?: string;
  /** Validators at the beginning, and nodes that only follow until they become some. */
  readonly nodes: number;
  readonly followers: number;
  readonly shape: "mesh" | "ring";
  /** Keyed hashes are thousands of times cheaper than keys and as hard to mix up. */
  readonly signatures: "hashes" | "keys";
  readonly timeouts: SimTimeouts;
  /** The kinds that this seed uses; a swarm finds more when each run has only some. */
  readonly faults: readonly FaultKind[];
  /** So often faults come for a while, everything is healed, and calm follows. */
  readonly cycles: number;
  /** How long faults come, and how far apart they are on average, in simulated milliseconds. */
  readonly faultyMs: number;
  readonly faultEveryMs: number;
  readonly calmMs: number;
  /** So long after a healing new heights may take to come. */
  readonly healMsMax: number;
  readonly txEveryMs: number;
  /** Precommits carry something of the application's, which every other node judges. */
  readonly extendsVotes: boolean;
  /** People stake and vote, and who signs twice loses stake: the chain has all of its modules. */
  readonly stakes: boolean;
  /** Of these chains, on which some also pay in private. */
  readonly shields: boolean;
  /** Of these chains, on which some also deploy and call contracts. */
  readonly contracts: boolean;
  /** Who lies, and how. */
  readonly byzantine: ByzantineOptions;
  /** Faults of the run that are left out, by their numbers and kinds: to find those that matter. */
  readonly without: readonly number[];
  readonly withoutKinds: readonly FaultKind[];
}

/** Three ladders of timeouts, a rejoin and the longest ban, with room. */
const healMsMax = 120_000;

/** Of so many seeds one, and those in which validators come and go. */
const stakesEvery = 4;
/** Of so many one where people pay in private: proofs take long to judge in plain code too. */
const shieldsEvery = 64;
const shieldsFirst = 47;
/** The same for contracts. */
const contractsEvery = 32;
const contractsFirst = 11;

export type FixedOptions = Partial<Omit<SeedOptions, "seed">>;

export function drawOptions(seed: number, fixed: FixedOptions = {}): SeedOptions {
  const prng = createPrng(seed);
  const nodes = drawNodes(prng);
  const shape = prng.chance(1, 5) ? "ring" : "mesh";
  const signatures = prng.chance(1, 50) ? "keys" : "hashes";
  // By the seed itself, so that what the others draw stays as it was.
  const isStaked = seed % stakesEvery === stakesEvery - 1;
  const faults = drawFaults(prng, isStaked);
  const timeouts = drawTimeouts(prng);
  const byzantine = drawByzantine(prng, { nodes: fixed.nodes ?? nodes, shape });
  const { liars } = fixed.byzantine ?? byzantine;
  const { faults: used = faults } = fixed;
  const spoilsExtensions = liars.some(({ kinds }) => kinds.includes("bad-extension"));
  return {
    seed,
    nodes,
    followers: faults.some(isMembership) ? (prng.chance(1, 4) ? 2 : 1) : 0,
    shape,
    signatures,
    timeouts,
    faults,
    cycles: 1,
    faultyMs: 30_000 + prng.below(60_000),
    faultEveryMs: 1_500 + prng.below(6_000),
    calmMs: 5_000 + prng.below(20_000),
    healMsMax,
    // Stake that nobody moves shows nothing.
    txEveryMs: (3_000 + prng.below(4_000)) >> (faults.some(isMembership) ? 2 : 0),
    extendsVotes: prng.chance(1, 8) || spoilsExtensions,
    stakes: isStaked || needsStake(used, fixed),
    shields: seed % shieldsEvery === shieldsFirst,
    contracts: seed % contractsEvery === contractsFirst,
    byzantine,
    without: [],
    withoutKinds: [],
    ...fixed,
  };
}

function needsStake(faults: readonly FaultKind[], fixed: FixedOptions): boolean {
  const { contracts = false, shields = false } = fixed;
  return contracts || shields || faults.some(isMembership);
}

function drawFaults(prng: Prng, isStaked: boolean): readonly FaultKind[] {
  const changesValidators = prng.chance(1, 8) || isStaked;
  return faultKinds.filter((kind) =>
    isMembership(kind) ? prng.chance(4, 5) && changesValidators : prng.chance(1, 4),
  );
}

/** Mostly the fewest that can lose one: each further one makes as many messages again. */
function drawNodes(prng: Prng): number {
  if (prng.chance(1, 50)) return 7;
  return prng.chance(1, 20) ? 5 : 4;
}

/** Mostly such that heights come every two seconds or so: more of them cost more time. */
function drawTimeouts(prng: Prng): SimTimeouts {
  const stepMs = pick(prng, [300, 500, 1_000]);
  return {
    proposeMs: stepMs * 2,
    proposeDeltaMs: 500,
    prevoteMs: stepMs,
    prevoteDeltaMs: 500,
    precommitMs: stepMs,
    precommitDeltaMs: 500,
    commitMs: prng.chance(1, 40) ? 500 + prng.below(1_000) : 2_450 + prng.below(300),
  };
}

export function describeOptions(options: SeedOptions): string {
  const { seed, nodes, followers, shape, faults, signatures, timeouts } = options;
  const { cycles, faultyMs, faultEveryMs, calmMs, byzantine, extendsVotes } = options;
  const { stakes, shields, contracts } = options;
  const named = faults.length === 0 ? "none" : faults.join(" ");
  return (
    `seed ${seed}: ${nodes} validators and ${followers} followers in a ${shape}, ` +
    `${signatures} as signatures, timeout_commit ${timeouts.commitMs} ms, ` +
    (extendsVotes ? "extended votes, " : "") +
    (stakes ? "people who stake and vote, " : "") +
    (shields ? "people who pay in private, " : "") +
    (contracts ? "people who use contracts, " : "") +
    `${cycles} × (faults every ${faultEveryMs} ms for ${faultyMs} ms, ` +
    `calm for ${calmMs} ms): ${named}; ` +
    describeByzantine(byzantine)
  );
}

function pick<Item>(prng: Prng, items: readonly [Item, ...Item[]]): Item {
  return items[prng.below(items.length)] ?? items[0];
}
