/** The data port's listener. It owns no cluster state. */
import type { AddressInfo } from "node:net";
import { statusCode, type Status } from "@pyralog/grpc";
import { ClusterError } from "#cluster/mvcc";
import type { ClusterBackend } from "#cluster/machine";
import type { SqlConfig } from "#config";
import type { Replicator } from "#federation/replication";
import { PortError, type Log } from "#ports";
import { ClusterHandler } from "./cluster-handler.ts";
import { createGateway } from "./gateway/gateway.ts";
import { GrpcServer, withReflection, type Methods, type TlsSettings } from "#api/grpc";
import { jsonFieldsOf } from "./gateway/json-fields.ts";
import { authenticationOf, guarded } from "./guards.ts";
import { etcdLimits as limits } from "./limits.ts";
import { authMethods } from "./services/auth.ts";
import { bulkMethods } from "./services/bulk.ts";
import {
  discoveryMethods,
  statusOfLinkError,
  type ClusterDirectory,
} from "./services/discovery.ts";
import { electionMethods } from "./services/election.ts";
import { featureMethods } from "./services/features.ts";
import { grantMethods } from "./services/grants.ts";
import { healthMethods } from "./services/health.ts";
import { keyValueMethods } from "./services/key-value.ts";
import { historyMethods } from "./services/history.ts";
import { idMethods } from "./services/ids.ts";
import { leaseMethods } from "./services/lease.ts";
import { lockMethods } from "./services/lock.ts";
import { maintenanceMethods } from "./services/maintenance.ts";
import { memberMethods } from "./services/members.ts";
import { partitionMethods } from "./services/partitions.ts";
import { replicationMethods } from "./services/replication.ts";
import { shardMethods } from "./services/shards.ts";
import { watchMethods } from "./services/watch.ts";
import { SqlQueries } from "./sql/queries.ts";
import { sqlMethods } from "./sql/service.ts";
import { tableMethods } from "./tables/service.ts";

export interface EtcdServerOptions {
  readonly backend: ClusterBackend;
  readonly replicator?: Replicator;
  /** Resolves once the cluster has its identity. */
  readonly directory?: Promise<ClusterDirectory>;
  readonly host: string;
  readonly port: number;
  readonly tls?: TlsSettings;
  /** Names that HTTP requests may use for the server, besides `host`; `*` is any. */
  readonly hostNames?: readonly string[];
  /** Without it, SQL is off. */
  readonly queries?: SqlQueries;
  readonly log: Log;
}

export interface EtcdServer {
  /** @throws the system's error if it cannot listen. */
  listen(): Promise<void>;
  readonly address: AddressInfo;
  close(): Promise<void>;
}

export function createEtcdServer(options: EtcdServerOptions): EtcdServer {
  const { backend, replicator, hostNames = [], directory, queries: given, ...listener } = options;
  const handler = new ClusterHandler({ backend, replicator, nowSecond });
  const queries = given ?? new SqlQueries(handler, undefined);
  const methods = { ...methodsOf(handler, directory), ...sqlMethods(queries, options.host) };
  return new GrpcServer({
    ...listener,
    methods: withReflection(guarded(methods, handler), { fields: jsonFieldsOf }),
    http: createGateway(handler, {
      host: options.host,
      isTls: options.tls !== undefined,
      hostNames,
    }),
    authentication: authenticationOf(handler),
    messageBytesMax: limits.messageBytesMax,
    statusOf,
  });
}

/** All listeners of a node share these, and so its query processes and their limit. */
export function createSqlQueries(
  { backend, replicator }: Pick<EtcdServerOptions, "backend" | "replicator">,
  sql: SqlConfig,
): SqlQueries {
  return new SqlQueries(new ClusterHandler({ backend, replicator, nowSecond }), sql);
}

/** A start does not verify the table, so a read may be the first to meet damage. */
function statusOf(error: unknown): Status | undefined {
  if (error instanceof ClusterError) return error;
  const isDamage = error instanceof PortError && error.code === "TABLE_CORRUPT";
  if (!isDamage) return statusOfLinkError(error);
  const message = "etcdserver: the member's data is damaged; its log has the remedy";
  return { status: statusCode.dataLoss, message };
}

/** Every gRPC method of the data port, from which `proto/` is generated. */
export function dataPortMethods(backend: ClusterBackend): Methods {
  const handler = new ClusterHandler({ backend, nowSecond });
  return { ...methodsOf(handler), ...sqlMethods(new SqlQueries(handler, undefined), "") };
}

export function methodsOf(handler: ClusterHandler, directory?: Promise<ClusterDirectory>): Methods {
  return {
    ...keyValueMethods(handler),
    ...watchMethods(handler),
    ...leaseMethods(handler),
    ...memberMethods(handler),
    ...maintenanceMethods(handler),
    ...authMethods(handler),
    ...lockMethods(handler),
    ...electionMethods(handler),
    ...healthMethods(),
    ...idMethods(handler),
    ...bulkMethods(handler),
    ...partitionMethods(handler),
    ...featureMethods(handler),
    ...grantMethods(handler),
    ...discoveryMethods(handler, directory),
    ...replicationMethods(handler),
    ...shardMethods(handler),
    ...tableMethods(handler),
    ...historyMethods(handler),
  };
}

function nowSecond(): number {
  return Math.floor(Date.now() / 1000);
}
