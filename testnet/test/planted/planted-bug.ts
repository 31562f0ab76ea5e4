/** A bug that is planted in a copy of the sources, and what must find it there. */
import type { EngineName } from "@pyralog/chain/consensus";
import type {
  ConformanceCase,
  FailoverFault,
  FixedAcrossOptions,
  FixedClusterOptions,
  FixedOptions,
  FixedReplicationOptions,
  TwinsOptions,
} from "#simulator";

interface Edit {
  /** From the root of the repository. */
  readonly file: string;
  /** Must occur exactly once in the file, or the bug is out of date. */
  readonly find: string;
  readonly replace: string;
}

/** Removes a second guard: a node stops signing when it sees its key's votes above its record. */
export const blindToOwnVotes: Edit = {
  file: "node/src/validator/drivers/own-votes.ts",
  find: "this.#options.signer.saw({ height: vote.height, round: vote.round, step: vote.type });",
  replace: "",
};

export type Harness =
  /** Seeds of the simulator, with what they draw but for the options that are fixed. */
  | { readonly kind: "simulator"; readonly fixed: FixedOptions }
  /** Seeds of one case of an engine's conformance suite. */
  | {
      readonly kind: "conformance";
      readonly engine: EngineName;
      readonly name: ConformanceCase;
      readonly fixed?: FixedOptions;
    }
  /** Seeds of a simulated cluster. */
  | { readonly kind: "cluster"; readonly fixed: FixedClusterOptions }
  /** Seeds of several simulated clusters that a chain joins. */
  | { readonly kind: "across"; readonly fixed: FixedAcrossOptions }
  /** Seeds of simulated clusters that replicate. */
  | { readonly kind: "replication"; readonly fixed: FixedReplicationOptions }
  /** Seeds of three simulated shards, between which a prefix moves. */
  | { readonly kind: "shards"; readonly fixed: { readonly members: number } }
  /** Seeds of bank transfers across three simulated shards. */
  | { readonly kind: "bank"; readonly fixed: FixedReplicationOptions }
  /** Seeds of a simulated cluster that is one of four validators. */
  | {
      readonly kind: "failover";
      readonly fixed: { readonly faults: readonly FailoverFault[]; readonly faultyMs: number };
    }
  /** So many schedules for each seed, drawn out of the enumeration. */
  | {
      readonly kind: "twins";
      readonly options: Omit<TwinsOptions, "from" | "to">;
      readonly schedules: number;
    }
  /** A test of one module, by its title, where no simulated network can show the bug. */
  | {
      readonly kind: "test";
      readonly file: string;
      readonly title: string;
      /** Why no network shows it. */
      readonly because: string;
    };

export interface PlantedBug {
  readonly name: string;
  readonly mistake: string;
  readonly edits: readonly Edit[];
  readonly harness: Harness;
  /** Codes of the finding, any of which will do; none for a test, which fails. */
  readonly fires: readonly string[];
  /** The bug is found within this many seeds from 0; `seeds.json` records the first. */
  readonly seedsMax: number;
}

/** The first failure that a harness found. */
export interface Finding {
  readonly seed: number;
  readonly code: string;
  readonly message: string;
}

/** What a probe is asked: one harness, some seeds, the first finding. */
export interface ProbeJob {
  readonly harness: Harness;
  readonly seeds: readonly number[];
}

export interface ProbeAnswer {
  /** One a job; null as JSON has it. */
  readonly findings: readonly (Finding | null)[];
  readonly seedsRun: number;
}
