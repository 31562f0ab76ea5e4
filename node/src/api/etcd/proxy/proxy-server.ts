/**
 * The data port of a cluster on an external etcd. etcd's own services are passed on to it, writes
 * to shared keys are checked against locks and homes, and the node answers for grants and
 * replication. Users and roles are etcd's.
 */
import { statusCode, type Status } from "@pyralog/grpc";
import { GrpcServer, withReflection, type Method, type Methods } from "#api/grpc";
import { jsonFieldsOf } from "../gateway/json-fields.ts";
import { EtcdError, type EtcdMember } from "#cluster/external-etcd";
import type { ClusterBackend } from "#cluster/machine";
import { ClusterError } from "#cluster/mvcc";
import type { Replicator } from "#federation/replication";
import type { etcd } from "@pyralog/chain/codec";
import { ClusterHandler } from "../cluster-handler.ts";
import { methodsOf, type EtcdServer, type EtcdServerOptions } from "../etcd-server.ts";
import { createGateway } from "../gateway/gateway.ts";
import { authenticationOf } from "../guards.ts";
import { etcdLimits } from "../limits.ts";
import { statusOfLinkError } from "../services/discovery.ts";
import { historyService } from "../services/history.ts";
import { sqlRefused } from "../sql/service.ts";
import { tableService } from "../tables/service.ts";
import { checksOf, type Check } from "./checks.ts";
import { Upstream } from "./upstream.ts";

export interface ProxyServerOptions extends Omit<EtcdServerOptions, "backend" | "replicator"> {
  readonly member: EtcdMember;
  readonly replicator: Replicator;
  readonly ids: Pick<ClusterBackend, "allocateIds">;
}

const etcdServices = /^\/(?:etcdserverpb|v3lockpb|v3electionpb)\./;
/** Bulk streams and partitions exist only in the embedded engine. */
const ownServices = /^\/pyralog\.cluster\.v1\.(?:Across|Replication|Crdt|Discovery|Ids|Features)\//;
const shardService = "/pyralog.cluster.v1.Shards/";
const refuseShards: Check = () => Promise.reject(new ClusterError("ENGINE_UNSUPPORTED", "shards"));

export function createProxyServer(options: ProxyServerOptions): EtcdServer {
  const { member, replicator, ids, hostNames = [], directory, ...listener } = options;
  const handler = new ProxyHandler({ member, replicator, ids });
  const upstream = new Upstream(member);
  const checks = checksOf({ member, replicator, upstream });
  const administered: Check = (_request, caller) => upstream.assertAdministrator(caller);
  const methods: Record<string, Methods[string]> = {
    ...sqlRefused("this cluster keeps its data in an external etcd, on which SQL does not run"),
  };
  for (const [path, method] of Object.entries(methodsOf(handler, directory))) {
    const check = checks[path];
    if (etcdServices.test(path)) methods[path] = checked(upstream.relayed(path, method), check);
    else if (ownServices.test(path)) methods[path] = checked(method, check ?? administered);
    else if (path.startsWith("/grpc.health.")) methods[path] = method;
    else if (path.startsWith(shardService)) methods[path] = checked(method, refuseShards);
    else if (path.startsWith(tableService))
      methods[path] = unsupported(method, "tables and indexes need");
    else if (path.startsWith(historyService))
      methods[path] = unsupported(method, "a history needs");
  }
  const gateway = createGateway(handler, { ...listener, isTls: !!listener.tls, hostNames });
  return new GrpcServer({
    ...listener,
    methods: withReflection(methods, { fields: jsonFieldsOf }),
    http: async (exchange, calls) => {
      // The version and the metrics would be those of the embedded engine.
      if (!/^\/(?:version|metrics)\b/.test(exchange.request.url ?? "")) {
        return gateway(exchange, calls);
      }
      exchange.response.writeHead(404, {});
      return void exchange.response.end("ask etcd itself for its version and metrics\n");
    },
    // Only etcd can tell whether a caller is known.
    authentication: authenticationOf({
      isAnonymous: () => false,
      requireUser: (caller) => upstream.assertKnown(caller),
    }),
    messageBytesMax: Math.max(etcdLimits.messageBytesMax, member.layout.bytesMax),
    statusOf,
  });
}

function checked(method: Method, check: Check | undefined): Method {
  if (check === undefined || method.kind !== "unary") return method;
  return {
    ...method,
    answer: async (request, caller) =>
      (await check(request, caller)) ?? method.answer(request, caller),
  };
}

function unsupported(method: Method, subject: string): Method {
  const detail = `${subject} the embedded engine, which sees every write`;
  const refuse = (): Promise<never> =>
    Promise.reject(new ClusterError("ENGINE_UNSUPPORTED", detail));
  return method.kind === "unary" ? { ...method, answer: refuse } : { ...method, serve: refuse };
}

function statusOf(error: unknown): Status | undefined {
  if (error instanceof ClusterError) return error;
  if (!(error instanceof EtcdError)) return statusOfLinkError(error);
  return { status: statusCode.unavailable, message: error.message };
}

type Served = Pick<ProxyServerOptions, "member" | "replicator" | "ids">;

/** Skips permission checks: the machine has no users, and `checks` has already asked etcd. */
class ProxyHandler extends ClusterHandler {
  readonly #member: EtcdMember;

  constructor(served: Served) {
    const { member, replicator } = served;
    super({
      backend: backendOf(served),
      replicator,
      nowSecond: () => Math.floor(Date.now() / 1000),
    });
    this.#member = member;
  }

  override header(): etcd.ResponseHeader {
    return { ...this.#member.header(), revision: this.#member.revision };
  }
}

function backendOf({ member, ids }: Served): ClusterBackend {
  return {
    get machine() {
      return member.machine;
    },
    propose: (request) => member.propose(request),
    readBarrier: (read) => member.readBarrier(read),
    header: () => member.header(),
    status: () => member.status(),
    allocateIds: (asked) => ids.allocateIds(asked),
    keepAlive: answeredByEtcd,
    timeToLive: answeredByEtcd,
    members: answeredByEtcd,
    changeMembers: answeredByEtcd,
    moveLeader: answeredByEtcd,
    defragment: answeredByEtcd,
    snapshot: answeredByEtcd,
  };
}

/** Stands in for the backend parts that only proxied methods would use. */
function answeredByEtcd(): never {
  throw new ClusterError("ENGINE_UNSUPPORTED", "etcd answers this call");
}
