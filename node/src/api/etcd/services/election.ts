/** v3electionpb.Election: leader election, and the leader's proclaimed value. */
import { bytes, etcd, int64, message, optional } from "@pyralog/chain/codec";
import { assert, equalBytes } from "@pyralog/chain/base";
import { GrpcError } from "@pyralog/grpc";
import { ClusterError } from "#cluster/mvcc";
import type { ClusterHandler } from "../cluster-handler.ts";
import { streaming, unary, type Caller, type Methods } from "#api/grpc";
import {
  changed,
  createdAt,
  firstOf,
  giveUpTurn,
  keyOfTurn,
  keysUnder,
  takeTurn,
} from "../turns.ts";

const header = optional(1, etcd.responseHeaderWire);
const leaderKeyWire = message("v3electionpb.LeaderKey", {
  name: bytes(1),
  key: bytes(2),
  rev: int64(3),
  lease: int64(4),
});
const leader = optional(1, leaderKeyWire);
const campaign = {
  request: message("v3electionpb.CampaignRequest", {
    name: bytes(1),
    lease: int64(2),
    value: bytes(3),
  }),
  response: message("v3electionpb.CampaignResponse", {
    header,
    leader: optional(2, leaderKeyWire),
  }),
} as const;
const proclaim = {
  request: message("v3electionpb.ProclaimRequest", { leader, value: bytes(2) }),
  response: message("v3electionpb.ProclaimResponse", { header }),
} as const;
const resign = {
  request: message("v3electionpb.ResignRequest", { leader }),
  response: message("v3electionpb.ResignResponse", { header }),
} as const;
const observe = {
  request: message("v3electionpb.LeaderRequest", { name: bytes(1) }),
  response: message("v3electionpb.LeaderResponse", { header, kv: optional(2, etcd.keyValueWire) }),
} as const;

export function electionMethods(handler: ClusterHandler): Methods {
  return {
    "/v3electionpb.Election/Campaign": unary(campaign, async (request, caller) => {
      const { key, revision, lease } = await takeTurn(handler, { request, caller });
      const { value } = request;
      const own = await keyOfTurn(handler, { request: { key, revision, lease }, caller });
      // A candidate that was already queued may have campaigned with another value.
      const isWritten = own !== undefined && equalBytes(own.value, value);
      if (!isWritten)
        await writeValue(handler, { leader: { key, revision, lease, value }, caller });
      return {
        header: handler.header(),
        leader: { name: request.name, key, rev: revision, lease },
      };
    }),
    "/v3electionpb.Election/Proclaim": unary(proclaim, async (request, caller) => {
      const { key, rev, lease } = known(request.leader);
      const proclaimed = { key, revision: rev, lease, value: request.value };
      return { header: handler.header(await writeValue(handler, { leader: proclaimed, caller })) };
    }),
    "/v3electionpb.Election/Resign": unary(resign, async (request, caller) => {
      const { key, rev } = known(request.leader);
      const revision = await giveUpTurn(handler, { request: { key, revision: rev }, caller });
      return { header: handler.header(revision) };
    }),
    "/v3electionpb.Election/Leader": unary(observe, async ({ name }, caller) => {
      await handler.readBarrier();
      const { kv, revision } = await leaderOf(handler, { name, caller });
      if (kv === undefined) {
        throw new GrpcError({ code: "REFUSED", message: "election: no leader" });
      }
      return { header: handler.header(revision), kv };
    }),
    "/v3electionpb.Election/Observe": streaming(observe, async (call) => {
      const { name = new Uint8Array(0) } = (await call.receive()) ?? {};
      let told = 0n;
      for (;;) {
        const { kv, revision } = await leaderOf(handler, { name, caller: call });
        if (kv !== undefined && kv.modRevision !== told) {
          told = kv.modRevision;
          await call.send({ header: handler.header(revision), kv });
        }
        const request = { ...keysUnder(name), startRevision: BigInt(revision + 1) };
        await changed(handler, { request, caller: call });
      }
    }),
  };
}

type LeaderKey = { readonly key: Uint8Array; readonly rev: bigint; readonly lease: bigint };

function known(key: LeaderKey | undefined): LeaderKey {
  if (key === undefined) {
    throw new GrpcError({ code: "REFUSED", message: '"leader" field must be provided' });
  }
  if (key.key.length === 0) throw new ClusterError("KEY_EMPTY");
  return key;
}

/** Writes the value only while this candidate is still the leader. */
async function writeValue(
  handler: ClusterHandler,
  {
    leader: { key, revision, lease, value },
    caller,
  }: {
    readonly leader: {
      readonly key: Uint8Array;
      readonly revision: bigint;
      readonly lease: bigint;
      readonly value: Uint8Array;
    };
    readonly caller: Caller;
  },
): Promise<number> {
  const requestPut = { ...etcd.putRequestWire.empty(), key, value, lease };
  const success = [{ ...etcd.requestOpWire.empty(), requestPut }];
  const txn = { compare: [createdAt(key, revision)], success, failure: [] };
  const outcome = await handler.propose({ txn }, caller);
  assert(outcome.kind === "txn", "a transaction is answered as one");
  if (outcome.response.succeeded) return outcome.revision;
  throw new GrpcError({ code: "REFUSED", message: "election: not leader" });
}

/** The leader is the oldest key under the election's name. */
function leaderOf(
  handler: ClusterHandler,
  { name, caller }: { readonly name: Uint8Array; readonly caller: Caller },
): ReturnType<typeof firstOf> {
  const range = {
    ...etcd.rangeRequestWire.empty(),
    ...keysUnder(name),
    sortTarget: etcd.sortTarget.create,
    sortOrder: etcd.sortOrder.ascend,
  };
  return firstOf(handler, { request: range, caller });
}
