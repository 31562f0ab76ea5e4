/** The calls that the large store's scenario and benchmark make. */
import { etcd } from "@pyralog/chain/codec";
import type { GrpcMethod } from "@pyralog/grpc";
import { bulkMethods, dataMethods } from "@pyralog/sdk/data";

export const storeMethods = {
  put: rooted(dataMethods.put),
  range: rooted(dataMethods.range),
  txn: rooted(dataMethods.txn),
  status: rooted(dataMethods.status),
  ingest: rooted(bulkMethods.ingest),
  compact: {
    path: "/etcdserverpb.KV/Compact",
    request: etcd.compactionRequestWire,
    response: etcd.compactionResponseWire,
  },
  hash: {
    path: "/etcdserverpb.Maintenance/HashKV",
    request: etcd.hashKVRequestWire,
    response: etcd.hashKVResponseWire,
  },
  defragment: {
    path: "/etcdserverpb.Maintenance/Defragment",
    request: etcd.defragmentRequestWire,
    response: etcd.defragmentResponseWire,
  },
};

/** The wallet's paths lack the first slash. */
function rooted<Request, Response>(
  method: GrpcMethod<Request, Response>,
): GrpcMethod<Request, Response> {
  return { ...method, path: `/${method.path}` };
}
