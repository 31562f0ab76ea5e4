/** Which accounts of the chain may touch which keys of a cluster (pyralog.cluster.v1.Across). */
import { etcd, type Message } from "@pyralog/chain/codec";
import type { Method } from "./grpc.ts";

type Grants = ReturnType<typeof etcd.grantsResponseWire.decode>;

export const grantMethods = {
  grant: method("Grant", etcd.grantRequestWire),
  /** A node that knows no prices refuses this method, where it would grant for free. */
  grantPriced: method("GrantPriced", etcd.grantRequestWire),
  revoke: method("Revoke", etcd.revokeRequestWire),
  list: method("Grants", etcd.grantsRequestWire),
  skipBlocks: method("SkipBlocks", etcd.skipBlocksRequestWire),
};

function method<Request>(name: string, request: Message<Request>): Method<Request, Grants> {
  return { path: `pyralog.cluster.v1.Across/${name}`, request, response: etcd.grantsResponseWire };
}

export const inDoubtMethods = {
  list: {
    path: "pyralog.cluster.v1.Across/InDoubt",
    request: etcd.inDoubtRequestWire,
    response: etcd.inDoubtResponseWire,
  },
  resolve: {
    path: "pyralog.cluster.v1.Across/Resolve",
    request: etcd.resolveRequestWire,
    response: etcd.resolveResponseWire,
  },
};
