/** etcd 3.6's gRPC API, with its messages, codes and error texts, so that its clients work. */
export {
  createEtcdServer,
  createSqlQueries,
  dataPortMethods,
  type EtcdServer,
  type EtcdServerOptions,
} from "./etcd-server.ts";
export { createIdServer } from "./id-server.ts";
export { etcdLimits } from "./limits.ts";
export { withMembers, type MemberClient } from "./member-client.ts";
export { withPartitions, type PartitionClient } from "./partition-client.ts";
export { Passwords, sharedPasswords } from "./passwords.ts";
export { createProxyServer } from "./proxy/proxy-server.ts";
export type { ClusterDirectory } from "./services/discovery.ts";
export type { SqlAccess, SqlQueries, SqlQuery } from "./sql/queries.ts";
export { oneShardHeader } from "./services/maintenance.ts";
