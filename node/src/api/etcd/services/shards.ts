/** pyralog.cluster.v1.Shards: the map for any user, and its changes for administrators. */
import { etcd } from "@pyralog/chain/codec";
import { ClusterError } from "#cluster/mvcc";
import type { Replicator, ShardAction } from "#federation/replication";
import { unary, type Caller, type Method, type Methods } from "#api/grpc";
import type { ClusterHandler } from "../cluster-handler.ts";

export function shardMethods(handler: ClusterHandler): Methods {
  const response = etcd.shardsResponseWire;
  const sharding = (): Replicator["sharding"] => {
    if (handler.replicator === undefined) throw new ClusterError("REPLICATION_OFF");
    return handler.replicator.sharding;
  };
  const assertAdministrator = async (caller: Caller): Promise<void> => {
    await handler.readBarrier();
    handler.assertAdministrator(caller);
  };
  const administered = (action: ShardAction): Method =>
    unary({ request: etcd.shardRequestWire, response }, async (request, caller) => {
      await assertAdministrator(caller);
      return { ...(await sharding().administer(action, request)), header: handler.header() };
    });
  return {
    "/pyralog.cluster.v1.Shards/Map": unary(
      { request: etcd.shardMapRequestWire, response },
      (_request, caller) => {
        handler.assertKnown(caller);
        const { map, self, unheard } = handler.backend.machine.replicas.routes.shards.state;
        return Promise.resolve({
          ...response.empty(),
          header: handler.header(),
          map,
          self,
          unheard,
        });
      },
    ),
    "/pyralog.cluster.v1.Shards/Join": unary(
      { request: etcd.shardJoinRequestWire, response },
      async ({ root }, caller) => {
        await assertAdministrator(caller);
        await sharding().join(root);
        return { ...sharding().described, header: handler.header() };
      },
    ),
    "/pyralog.cluster.v1.Shards/List": administered("list"),
    "/pyralog.cluster.v1.Shards/Add": administered("add"),
    "/pyralog.cluster.v1.Shards/Move": administered("move"),
    "/pyralog.cluster.v1.Shards/Remove": administered("remove"),
    "/pyralog.cluster.v1.Shards/Skip": administered("skip"),
    "/pyralog.cluster.v1.Shards/Balance": administered("balance"),
    "/pyralog.cluster.v1.Shards/Progress": administered("progress"),
    "/pyralog.cluster.v1.Shards/Cancel": administered("cancel"),
  };
}
