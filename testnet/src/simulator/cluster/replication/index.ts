/**
 * Several simulated clusters that replicate prefixes of every mode and type, with production's
 * machine and drivers, under partitions, crashes, clock skew, restores and promotions.
 */
export {
  drawReplicationOptions,
  type FixedReplicationOptions,
  type ReplicationSeedOptions,
} from "./options.ts";
export { runShardsSeed } from "./run-shards-seed.ts";
export { runReplicationSeed, type ReplicationSeedResult } from "./run-replication-seed.ts";
