/** v3lockpb.Lock: locks that the server waits for on behalf of simple clients. */
import { bytes, etcd, int64, message, optional } from "@pyralog/chain/codec";
import { GrpcError } from "@pyralog/grpc";
import { checkDeleteRangeRequest } from "#cluster/mvcc";
import { refuse, type ClusterHandler } from "../cluster-handler.ts";
import { unary, type Methods } from "#api/grpc";
import { keyOfTurn, takeTurn } from "../turns.ts";

const header = optional(1, etcd.responseHeaderWire);
const lockRequestWire = message("v3lockpb.LockRequest", { name: bytes(1), lease: int64(2) });
const lockResponseWire = message("v3lockpb.LockResponse", { header, key: bytes(2) });
const unlockRequestWire = message("v3lockpb.UnlockRequest", { key: bytes(1) });
const unlockResponseWire = message("v3lockpb.UnlockResponse", { header });

export function lockMethods(handler: ClusterHandler): Methods {
  return {
    "/v3lockpb.Lock/Lock": unary(
      { request: lockRequestWire, response: lockResponseWire },
      async (request, caller) => {
        const asked = { ...request, value: new Uint8Array(0) };
        const turn = await takeTurn(handler, { request: asked, caller });
        if ((await keyOfTurn(handler, { request: turn, caller })) === undefined) {
          throw new GrpcError({ code: "REFUSED", message: "mutex: session is expired" });
        }
        return { header: handler.header(), key: turn.key };
      },
    ),
    "/v3lockpb.Lock/Unlock": unary(
      { request: unlockRequestWire, response: unlockResponseWire },
      async ({ key }, caller) => {
        const deleteRange = { ...etcd.deleteRangeRequestWire.empty(), key };
        refuse(checkDeleteRangeRequest(deleteRange));
        const { revision } = await handler.propose({ deleteRange }, caller);
        return { header: handler.header(revision) };
      },
    ),
  };
}
