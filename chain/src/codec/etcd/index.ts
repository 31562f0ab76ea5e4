/**
 * The messages of etcd's v3 API and of its log (api/etcdserverpb, mvccpb and authpb of etcd 3.6),
 * with its field numbers. Its v2 request, downgrades and attributes of members are left out.
 */
export * from "./across.ts";
export * from "./auth.ts";
export * from "./bulk.ts";
export * from "./packed-batch.ts";
export * from "./cluster.ts";
export * from "./discovery.ts";
export * from "./features.ts";
export * from "./history.ts";
export * from "./ids.ts";
export * from "./internal.ts";
export * from "./kv.ts";
export * from "./lease.ts";
export * from "./maintenance.ts";
export * from "./partitions.ts";
export * from "./replication.ts";
export * from "./sql.ts";
export * from "./shards.ts";
export * from "./tables.ts";
export * from "./watch.ts";
