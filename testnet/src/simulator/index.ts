/**
 * A deterministic simulator: production validators on simulated ports, in virtual time. Invariants
 * are checked at every step, and a failing seed replays exactly.
 */
export {
  describeClusterFailure,
  describeClusterOptions,
  drawClusterOptions,
  runClusterSeed,
  type ClusterFault,
  type ClusterSeedOptions,
  type ClusterSeedResult,
  type FixedClusterOptions,
} from "./cluster/index.ts";
export {
  describeAcrossFailure,
  describeAcrossOptions,
  drawAcrossOptions,
  runAcrossSeed,
  type AcrossSeedOptions,
  type AcrossSeedResult,
  type FixedAcrossOptions,
} from "./cluster/across/index.ts";
export {
  drawReplicationOptions,
  runReplicationSeed,
  runLeasesSeed,
  runShardsSeed,
  type FixedReplicationOptions,
} from "./cluster/replication/index.ts";
export { drawBankOptions, runBankSeed } from "./cluster/shards/index.ts";
export { stakeActions } from "./churn.ts";
export { contractActions } from "./contracts/index.ts";
export { runFailoverSeed, type FailoverFault } from "./failover/index.ts";
export { faultKinds, isFaultKind, type FaultKind } from "./faults/index.ts";
export { fastTimeouts } from "./timeouts.ts";
export { describeOptions, drawOptions, type FixedOptions, type SeedOptions } from "./options.ts";
export {
  exploreTwins,
  schedulesCount,
  type TwinsOptions,
  type TwinsReport,
} from "./twins/index.ts";
export { runCoalition, type CoalitionResult } from "./run-coalition.ts";
export { NoteWallet, StandInProofs, type PoolAction } from "./shielded/index.ts";
export { runSeed } from "./run-seed.ts";
export { describeFailure, type SeedResult } from "./seed-result.ts";
export { minimise } from "./minimise.ts";
export { reportOf, Tally, type SeedReport } from "./tally.ts";
export { casesOf, conformanceOptions, type ConformanceCase } from "./conformance/cases.ts";
export { measureEngine, type EngineCost } from "./conformance/measure-engine.ts";
