import { etcd, type Message } from "@pyralog/chain/codec";
import type { Method } from "./grpc.ts";

export const dataMethods = {
  put: method("KV/Put", [etcd.putRequestWire, etcd.putResponseWire]),
  range: method("KV/Range", [etcd.rangeRequestWire, etcd.rangeResponseWire]),
  deleteRange: method("KV/DeleteRange", [
    etcd.deleteRangeRequestWire,
    etcd.deleteRangeResponseWire,
  ]),
  txn: method("KV/Txn", [etcd.txnRequestWire, etcd.txnResponseWire]),
  watch: method("Watch/Watch", [etcd.watchRequestWire, etcd.watchResponseWire]),
  leaseGrant: method("Lease/LeaseGrant", [etcd.leaseGrantRequestWire, etcd.leaseGrantResponseWire]),
  leaseKeepAlive: method("Lease/LeaseKeepAlive", [
    etcd.leaseKeepAliveRequestWire,
    etcd.leaseKeepAliveResponseWire,
  ]),
  leaseRevoke: method("Lease/LeaseRevoke", [
    etcd.leaseRevokeRequestWire,
    etcd.leaseRevokeResponseWire,
  ]),
  status: method("Maintenance/Status", [etcd.statusRequestWire, etcd.statusResponseWire]),
};

function method<Request, Response>(
  name: string,
  [request, response]: readonly [Message<Request>, Message<Response>],
): Method<Request, Response> {
  return { path: `etcdserverpb.${name}`, request, response };
}
