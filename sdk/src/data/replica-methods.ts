import { etcd, type Message } from "@pyralog/chain/codec";
import type { Method } from "./grpc.ts";

/** These wait for locked keys, and a planned promotion copies the prefix first. */
const [addMsMax, promoteMsMax] = [60_000, 24 * 3_600_000];

export const replicaMethods = {
  add: {
    ...method("Replication/Add", [etcd.replicaAddRequestWire, etcd.replicasResponseWire]),
    answerMsMax: addMsMax,
  },
  list: method("Replication/List", [etcd.replicaListRequestWire, etcd.replicasResponseWire]),
  remove: method("Replication/Remove", [etcd.replicaRemoveRequestWire, etcd.replicasResponseWire]),
  promote: {
    ...method("Replication/Promote", [
      etcd.replicaPromoteRequestWire,
      etcd.replicaPromoteResponseWire,
    ]),
    answerMsMax: promoteMsMax,
  },
  increment: method("Crdt/Increment", [etcd.incrementRequestWire, etcd.crdtResponseWire]),
  changeSet: method("Crdt/ChangeSet", [etcd.changeSetRequestWire, etcd.crdtResponseWire]),
  conflicts: method("Crdt/Conflicts", [etcd.conflictsRequestWire, etcd.conflictsResponseWire]),
};

export const discoveryMethods = {
  list: method("Discovery/List", [etcd.discoveryListRequestWire, etcd.discoveryListResponseWire]),
  addSeed: {
    ...method("Discovery/AddSeed", [etcd.addSeedRequestWire, etcd.addSeedResponseWire]),
    answerMsMax: addMsMax,
  },
};

function method<Request, Response>(
  name: string,
  [request, response]: readonly [Message<Request>, Message<Response>],
): Method<Request, Response> {
  return { path: `pyralog.cluster.v1.${name}`, request, response };
}
