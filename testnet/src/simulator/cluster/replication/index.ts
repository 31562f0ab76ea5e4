/** Simulates clusters that replicate prefixes of every mode and type under faults. */
export {
  drawReplicationOptions,
  type FixedReplicationOptions,
  type ReplicationSeedOptions,
} from "./options.ts";
export { runLeasesSeed } from "./run-leases-seed.ts";
export { runShardsSeed } from "./run-shards-seed.ts";
export { runReplicationSeed, type ReplicationSeedResult } from "./run-replication-seed.ts";
