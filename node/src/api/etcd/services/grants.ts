/**
 * pyralog.cluster.v1.Across: which accounts of the chain may touch which keys, through transactions
 * across clusters.
 */
import { etcd } from "@pyralog/chain/codec";
import { ClusterError } from "#cluster/mvcc";
import type { ClusterHandler } from "../cluster-handler.ts";
import { unary, type Caller, type Methods } from "#api/grpc";
import { inDoubtMethods } from "./in-doubt.ts";

const accountBytes = 20;

export function grantMethods(door: ClusterHandler): Methods {
  const response = etcd.grantsResponseWire;
  const change = async (changeGrant: etcd.ChangeGrant, caller: Caller): Promise<Grants> => {
    door.assertAdministrator(caller);
    if (changeGrant.grant.account.length !== accountBytes)
      throw new ClusterError("ACCOUNT_INVALID");
    await door.propose({ changeGrant }, caller);
    return grantsOf(door);
  };
  return {
    ...inDoubtMethods(door),
    "/pyralog.cluster.v1.Across/Grant": unary(
      { request: etcd.grantRequestWire, response },
      ({ grant }, caller) => change({ grant, isRevoked: false }, caller),
    ),
    "/pyralog.cluster.v1.Across/Revoke": unary(
      { request: etcd.revokeRequestWire, response },
      (revoked, caller) =>
        change({ grant: { ...revoked, isReadOnly: false }, isRevoked: true }, caller),
    ),
    "/pyralog.cluster.v1.Across/SkipBlocks": unary(
      { request: etcd.skipBlocksRequestWire, response },
      async (skipBlocks, caller) => {
        door.assertAdministrator(caller);
        await door.propose({ skipBlocks }, caller);
        return grantsOf(door);
      },
    ),
    "/pyralog.cluster.v1.Across/Grants": unary(
      { request: etcd.grantsRequestWire, response },
      async (_request, caller) => {
        await door.readBarrier();
        door.assertAdministrator(caller);
        return grantsOf(door);
      },
    ),
  };
}

type Grants = ReturnType<typeof grantsOf>;

function grantsOf(door: ClusterHandler): {
  readonly header: etcd.ResponseHeader;
  readonly grants: readonly etcd.AccountGrant[];
} {
  return { header: door.header(), grants: door.backend.machine.across.grants.list() };
}
