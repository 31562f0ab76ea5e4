/** pyralog.cluster.v1.Across: grants chain accounts key access in cross-cluster transactions. */
import { etcd } from "@pyralog/chain/codec";
import { ClusterError, featureLevel } from "#cluster/mvcc";
import type { ClusterHandler } from "../cluster-handler.ts";
import { unary, type Caller, type Methods } from "#api/grpc";
import { inDoubtMethods } from "./in-doubt.ts";

const accountBytes = 20;
const payeeBytes = 64;

export function grantMethods(handler: ClusterHandler): Methods {
  const response = etcd.grantsResponseWire;
  const change = async (changeGrant: etcd.ChangeGrant, caller: Caller): Promise<Grants> => {
    handler.assertAdministrator(caller);
    if (changeGrant.grant.account.length !== accountBytes)
      throw new ClusterError("ACCOUNT_INVALID");
    const { price } = changeGrant.grant;
    if (price !== undefined) assertPrice(handler, price);
    await handler.propose({ changeGrant }, caller);
    return grantsOf(handler);
  };
  const grantKeys = unary({ request: etcd.grantRequestWire, response }, ({ grant }, caller) =>
    change({ grant, isRevoked: false }, caller),
  );
  return {
    ...inDoubtMethods(handler),
    "/pyralog.cluster.v1.Across/Grant": grantKeys,
    // Clients send a price here, because an earlier release would ignore it and grant for free.
    "/pyralog.cluster.v1.Across/GrantPriced": grantKeys,
    "/pyralog.cluster.v1.Across/Revoke": unary(
      { request: etcd.revokeRequestWire, response },
      (revoked, caller) =>
        change(
          { grant: { ...revoked, isReadOnly: false, price: undefined }, isRevoked: true },
          caller,
        ),
    ),
    "/pyralog.cluster.v1.Across/SkipBlocks": unary(
      { request: etcd.skipBlocksRequestWire, response },
      async (skipBlocks, caller) => {
        handler.assertAdministrator(caller);
        await handler.propose({ skipBlocks }, caller);
        return grantsOf(handler);
      },
    ),
    "/pyralog.cluster.v1.Across/Grants": unary(
      { request: etcd.grantsRequestWire, response },
      async (_request, caller) => {
        await handler.readBarrier();
        handler.assertAdministrator(caller);
        return grantsOf(handler);
      },
    ),
  };
}

function assertPrice({ backend }: ClusterHandler, { payee, amount }: etcd.GrantPrice): void {
  const isAmount = /^[1-9]\d{0,38}$/.test(amount) && BigInt(amount) < 2n ** 128n;
  if (!isAmount || payee.length !== payeeBytes) throw new ClusterError("PRICE_INVALID");
  const error = backend.machine.features.refusalOf(featureLevel.recovery, "a price");
  if (error !== undefined) throw error;
}

type Grants = ReturnType<typeof grantsOf>;

function grantsOf(handler: ClusterHandler): {
  readonly header: etcd.ResponseHeader;
  readonly grants: readonly etcd.AccountGrant[];
} {
  return { header: handler.header(), grants: handler.backend.machine.across.grants.list() };
}
