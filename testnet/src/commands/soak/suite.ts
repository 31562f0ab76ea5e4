export interface SoakOptions {
  readonly seed: number;
  readonly say: (line: string) => void;
  /** How often to repeat the cases, for suites that repeat them. */
  readonly rounds?: number;
  /** The fuzzer's time per target. */
  readonly seconds?: number;
  /** Of the chain simulator: simulated hours. */
  readonly hours?: number;
  /** Of the large store. */
  readonly keys?: number;
  /** Of the large store: the control group below which each member gets its own. */
  readonly cgroup?: string;
  /** Of the rolling upgrade: the earlier release, as a commit or a folder. */
  readonly from?: string;
}

export interface SoakReport {
  /** The ledger's notation: one seed, or a range. */
  readonly seeds: string;
  readonly counts: string;
  readonly failures: readonly string[];
}
