/** etcdserverpb.KV: reads here, writes through the log. */
import { assert } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import {
  checkDeleteRangeRequest,
  checkPutRequest,
  checkRangeRequest,
  checkTxnRequest,
  ClusterError,
  isReadOnly,
} from "#cluster";
import { refuse, valueOf, type ClusterDoor } from "../cluster-door.ts";
import { unary, type Caller, type Methods } from "../grpc/index.ts";

export function keyValueMethods(door: ClusterDoor): Methods {
  return {
    "/etcdserverpb.KV/Range": unary(
      { request: etcd.rangeRequestWire, response: etcd.rangeResponseWire },
      (request, caller) => range(door, { request, caller }),
    ),
    "/etcdserverpb.KV/Put": unary(
      { request: etcd.putRequestWire, response: etcd.putResponseWire },
      async (put, caller) => {
        refuse(checkPutRequest(put));
        const outcome = await door.propose({ put }, caller);
        assert(outcome.kind === "put", "a put is answered as one");
        return { ...outcome.response, header: door.header(outcome.revision) };
      },
    ),
    "/etcdserverpb.KV/DeleteRange": unary(
      { request: etcd.deleteRangeRequestWire, response: etcd.deleteRangeResponseWire },
      async (deleteRange, caller) => {
        refuse(checkDeleteRangeRequest(deleteRange));
        const outcome = await door.propose({ deleteRange }, caller);
        assert(outcome.kind === "deleteRange", "a deletion is answered as one");
        return { ...outcome.response, header: door.header(outcome.revision) };
      },
    ),
    "/etcdserverpb.KV/Txn": unary(
      { request: etcd.txnRequestWire, response: etcd.txnResponseWire },
      (request, caller) => transact(door, { request, caller }),
    ),
    "/etcdserverpb.KV/Compact": unary(
      { request: etcd.compactionRequestWire, response: etcd.compactionResponseWire },
      async (compaction, caller) => {
        door.assertAdministrator(caller);
        const outcome = await door.propose({ compaction }, caller);
        if (compaction.physical) await door.cleaned();
        return { header: door.header(outcome.revision) };
      },
    ),
  };
}

interface Asked<Request> {
  readonly request: Request;
  readonly caller: Caller;
}

async function range(
  door: ClusterDoor,
  { request, caller }: Asked<etcd.RangeRequest>,
): Promise<etcd.RangeResponse> {
  if (!request.serializable && door.backend.status().isLearner) {
    throw new ClusterError("LEARNER_UNSUPPORTED");
  }
  refuse(checkRangeRequest(request));
  if (!request.serializable) await door.readBarrier({ range: request });
  door.assertAllowed({ range: request }, caller);
  const response = valueOf(door.backend.machine.range(request));
  return { ...response, header: door.header() };
}

/** One that writes nothing needs no place in the log. */
async function transact(
  door: ClusterDoor,
  { request, caller }: Asked<etcd.TxnRequest>,
): Promise<etcd.TxnResponse> {
  refuse(checkTxnRequest(request));
  if (!isReadOnly(request)) {
    const outcome = await door.propose({ txn: request }, caller);
    assert(outcome.kind === "txn", "a transaction is answered as one");
    return { ...outcome.response, header: door.header(outcome.revision) };
  }
  if (!isSerializable(request)) await door.readBarrier({ txn: request });
  door.assertAllowed({ txn: request }, caller);
  const response = valueOf(door.backend.machine.readTxn(request));
  return { ...response, header: door.header() };
}

/** Whether every read in it is content with what this member has. */
function isSerializable({ success, failure }: etcd.TxnRequest): boolean {
  return [...success, ...failure].every(({ requestRange }) => requestRange?.serializable === true);
}
