/**
 * The drivers of replication between clusters. The leader subscribes to each prefix's peers and
 * proposes what arrives; any member serves subscriptions and forwards requests. Durable decisions
 * are commands of `cluster/replicas`.
 */
export { linkLimits } from "./limits.ts";
export type { RemoteWatcher } from "./remote-watcher.ts";
export { Replicator } from "./replicator.ts";
export { shardReadLimits } from "./shards/reads/limits.ts";
export type { MergedWatcher } from "./shards/reads/merged-watcher.ts";
export type { ShardLeases } from "./shards/leases/shard-leases.ts";
export type { ShardAction } from "./shards/sharding.ts";
export { replicationMetrics, shardCommitMetrics, shardMoveMetrics } from "./metrics.ts";
export type { ShardTables } from "./shared-tables.ts";
