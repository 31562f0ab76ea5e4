/**
 * etcd's v3 API over a cluster (api/etcdserverpb of etcd 3.6): gRPC, in the original's shapes,
 * codes and words, so that its clients work unchanged.
 */
export {
  createEtcdServer,
  dataPortMethods,
  type EtcdServer,
  type EtcdServerOptions,
} from "./etcd-server.ts";
export type { TlsFiles, TlsSettings } from "./grpc/index.ts";
export { withMembers, type MemberClient } from "./member-client.ts";
export { withPartitions, type PartitionClient } from "./partition-client.ts";
export { etcdLimits } from "./limits.ts";
export { EtcdError, type EtcdErrorCode } from "./outside/etcd-error.ts";
export { createIdServer } from "./outside/id-server.ts";
export { openOutside } from "./outside/open-outside.ts";
