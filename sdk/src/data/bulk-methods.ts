/** The additions to etcd's API that imports and exports use. A plain etcd has none of them. */
import { etcd } from "@pyralog/chain/codec";

const path = (name: string): string => `pyralog.cluster.v1.${name}`;

export const bulkMethods = {
  ingest: {
    path: path("Bulk/Ingest"),
    request: etcd.bulkBatchWire,
    response: etcd.bulkReceiptWire,
  },
  read: {
    path: path("Bulk/Read"),
    request: etcd.bulkReadsWire,
    response: etcd.bulkReadRepliesWire,
  },
  allocateIds: {
    path: path("Ids/Allocate"),
    request: etcd.allocateIdsRequestWire,
    response: etcd.allocateIdsResponseWire,
  },
  partitions: {
    path: path("Partitions/List"),
    request: etcd.partitionListRequestWire,
    response: etcd.partitionListResponseWire,
  },
};
