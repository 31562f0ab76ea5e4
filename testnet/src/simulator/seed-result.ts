/** What became of one seed, and the one command that shows it again. */
import { Violation } from "#checkers";
import type { ByzantineKind } from "./byzantine/index.ts";
import type { Deed } from "./churn.ts";
import type { FaultKind } from "./faults/index.ts";
import type { ContractDeed } from "./contracts/index.ts";
import type { PoolDeed } from "./shielded/index.ts";
import { describeOptions, drawOptions, type SeedOptions } from "./options.ts";

export interface SeedResult {
  readonly options: SeedOptions;
  readonly simulatedMs: number;
  readonly heights: number;
  /** Decided while nothing was wrong and nobody lied, and how long that was. */
  readonly calmHeights: number;
  readonly calmMs: number;
  /** Decisions, of whatever node, that were not made in round 0. */
  readonly laterRounds: number;
  readonly txs: number;
  /** Different sets of validators that have decided. */
  readonly validatorSets: number;
  /** How much of the power changed hands within a hundred heights, at most, in percent. */
  readonly powerMoved: number;
  /** What was done with stake, and lost for faults. */
  readonly deeds: ReadonlyMap<Deed, number>;
  readonly faults: ReadonlyMap<FaultKind, number>;
  /** Faults whose turn came, those that were left out too: their numbers are below it. */
  readonly begun: number;
  /** Lies by their kinds. */
  readonly lies: ReadonlyMap<ByzantineKind, number>;
  /** What pools of transactions let in of private payments, by what was meant. */
  readonly shielded: ReadonlyMap<PoolDeed, number>;
  /** What blocks did with contracts, as it was meant. */
  readonly contracts: ReadonlyMap<ContractDeed, number>;
  /** Misbehaviours that blocks have punished. */
  readonly punished: number;
  /** Validators that lost stake for it. */
  readonly slashed: number;
  /** Points of persistence at which a node was ended, and how often. */
  readonly points: ReadonlyMap<string, number>;
  /** How often nodes refused to go on over damaged disks. */
  readonly refusals: number;
  readonly violation: Error | undefined;
  /** The hash of everything that happened. */
  readonly trace: string;
  readonly lines: readonly string[];
}

/** The one command that shows it again, and what it shows. */
export function describeFailure({ options, violation: found, simulatedMs }: SeedResult): string {
  const what = found instanceof Violation ? found.message : (found?.stack ?? "");
  return [
    describeOptions(options),
    `broken after ${(simulatedMs / 1000).toFixed(1)} simulated seconds: ${what}`,
    `replay with: ${replayOf(options)}`,
  ].join("\n");
}

/** Names what differs from what the seed draws by itself. */
function replayOf(options: SeedOptions): string {
  const { engine, conformance, seed } = options;
  if (conformance !== undefined) {
    return `npm run sim -- --consensus ${engine} --case ${conformance} --seed ${seed}`;
  }
  const drawn = drawOptions(seed);
  const flags = [
    ["--nodes", options.nodes, drawn.nodes],
    ["--cycles", options.cycles, drawn.cycles],
    ["--faulty-ms", options.faultyMs, drawn.faultyMs],
    ["--without-kinds", options.withoutKinds.join(","), ""],
    ["--without", options.without.join(","), ""],
  ] as const;
  const told = flags.filter(([, value, usual]) => value !== usual);
  return [
    `npm run sim -- --seed ${options.seed}`,
    ...told.map(([flag, value]) => `${flag} ${value}`),
    ...(options.shields && !drawn.shields ? ["--shields"] : []),
  ].join(" ");
}
