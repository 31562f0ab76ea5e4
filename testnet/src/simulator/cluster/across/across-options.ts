import { createPrng } from "@pyralog/chain/base";
import {
  drawClusterOptions,
  type ClusterSeedOptions,
  type FixedClusterOptions,
} from "../options.ts";

export interface AcrossSeedOptions {
  readonly seed: number;
  /** Runs the chain's real application, with shielded payments and restores. */
  readonly isShielded: boolean;
  readonly clusters: number;
  readonly payers: number;
  /** Loss rate of vote messages to the chain. */
  readonly answersLostPerMille: number;
  readonly cluster: ClusterSeedOptions;
}

export interface FixedAcrossOptions extends Partial<Omit<AcrossSeedOptions, "seed" | "cluster">> {
  readonly cluster?: FixedClusterOptions;
}

/** Crashes and lost messages, but no membership changes. */
const faults = ["power", "kill", "point", "pause", "cut", "isolation", "transfer"] as const;

export function drawAcrossOptions(seed: number, fixed: FixedAcrossOptions = {}): AcrossSeedOptions {
  const prng = createPrng(seed ^ 0xac);
  const cluster = drawClusterOptions(seed, {
    members: prng.chance(1, 3) ? 1 : 3,
    faults,
    faultyMs: 20_000,
    faultEveryMs: 1_000 + prng.below(3_000),
    // Checkpoint often, so that state is saved and reloaded while keys are locked.
    checkpointEntries: 2 + prng.below(30),
    ...fixed.cluster,
  });
  return {
    seed,
    isShielded: false,
    clusters: 2 + prng.below(3),
    payers: 2 + prng.below(3),
    answersLostPerMille: prng.below(300),
    ...fixed,
    cluster,
  };
}
