/** The one service that an external etcd lacks: `pyralog.cluster.v1.Ids`. */
import { statusCode, type Status } from "@pyralog/grpc";
import { ClusterError } from "#cluster/mvcc";
import type { ClusterBackend } from "#cluster/machine";
import type { Log } from "#ports";
import { GrpcServer, withReflection, type TlsSettings } from "#api/grpc";
import { jsonFieldsOf } from "./gateway/json-fields.ts";
import { etcdLimits } from "./limits.ts";
import { healthMethods } from "./services/health.ts";
import { idMethods } from "./services/ids.ts";
import { EtcdError } from "#cluster/external-etcd";

export interface IdServerOptions {
  readonly ids: Pick<ClusterBackend, "allocateIds">;
  readonly host: string;
  readonly port: number;
  readonly tls?: TlsSettings;
  readonly log: Log;
}

export function createIdServer({ ids, ...listener }: IdServerOptions): GrpcServer {
  // Users belong to the external etcd, so only client certificates control access here.
  const handler = { backend: ids, assertKnown: () => undefined };
  return new GrpcServer({
    ...listener,
    methods: withReflection(
      { ...idMethods(handler), ...healthMethods() },
      { fields: jsonFieldsOf },
    ),
    messageBytesMax: etcdLimits.messageBytesMax,
    statusOf,
  });
}

function statusOf(error: unknown): Status | undefined {
  if (error instanceof ClusterError) return error;
  if (!(error instanceof EtcdError)) return undefined;
  return { status: statusCode.unavailable, message: error.message };
}
