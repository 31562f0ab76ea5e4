/** pyralog.cluster.v1.Partitions: which keys a cluster keeps apart, and who leads each of them. */
import { etcd } from "@pyralog/chain/codec";
import { ClusterError } from "#cluster/mvcc";
import type { PartitionControl } from "#cluster/machine";
import type { ClusterHandler } from "../cluster-handler.ts";
import { unary, type Methods } from "#api/grpc";
import { inTime } from "../request-timeout.ts";

export function partitionMethods(door: ClusterHandler): Methods {
  return {
    "/pyralog.cluster.v1.Partitions/List": unary(
      { request: etcd.partitionListRequestWire, response: etcd.partitionListResponseWire },
      async (_request, caller) => {
        door.assertKnown(caller);
        await door.readBarrier();
        return { header: door.header(), partitions: controlOf(door).list() };
      },
    ),
    "/pyralog.cluster.v1.Partitions/Split": unary(
      { request: etcd.partitionSplitRequestWire, response: etcd.partitionSplitResponseWire },
      async ({ key }, caller) => {
        door.assertAdministrator(caller);
        const partition = await inTime(controlOf(door).split(key));
        return { header: door.header(), partition };
      },
    ),
    "/pyralog.cluster.v1.Partitions/MoveLeader": unary(
      {
        request: etcd.partitionMoveLeaderRequestWire,
        response: etcd.partitionMoveLeaderResponseWire,
      },
      async ({ partition, member }, caller) => {
        door.assertAdministrator(caller);
        await inTime(controlOf(door).moveLeader(partition, member));
        return { header: door.header() };
      },
    ),
  };
}

function controlOf({ backend }: ClusterHandler): PartitionControl {
  if (backend.partitions === undefined) throw new ClusterError("NOT_CAPABLE");
  return backend.partitions;
}
