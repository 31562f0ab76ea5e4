/**
 * Replication between clusters, running. A cluster's leader subscribes to each peer of each prefix
 * and proposes what arrives; any member serves subscriptions, and forwards requests to their home.
 * All decisions that must survive a crash are commands of `cluster/replicas`.
 */
export { linkLimits } from "./limits.ts";
export type { RemoteWatcher } from "./remote-watcher.ts";
export { Replicator } from "./replicator.ts";
export type { ShardAction } from "./shards/sharding.ts";
export { replicationMetrics } from "./metrics.ts";
