import { randomBytes } from "node:crypto";
import { assert, bytesFromLatin1, concatBytes, type Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClusterError, requestLimits } from "#cluster/mvcc";
import { checkLeaseKeys, type Identity } from "#cluster/auth";
import type { ShardLeases } from "#federation/replication";
import { refuse, type ClusterHandler } from "../cluster-handler.ts";
import { etcdLimits } from "../limits.ts";
import { inTime } from "../request-timeout.ts";
import { inSlices, streaming, unary, type Caller, type Methods, type StreamCall } from "#api/grpc";

const listedPerStep = 1024;

export function leaseMethods(handler: ClusterHandler): Methods {
  return {
    "/etcdserverpb.Lease/LeaseGrant": unary(
      { request: etcd.leaseGrantRequestWire, response: etcd.leaseGrantResponseWire },
      (request, caller) => grantLease(handler, { request, caller }),
    ),
    "/etcdserverpb.Lease/LeaseRevoke": unary(
      { request: etcd.leaseRevokeRequestWire, response: etcd.leaseRevokeResponseWire },
      async (leaseRevoke, caller) => {
        handler.assertKnown(caller);
        const outcome = await handler.propose({ leaseRevoke }, caller);
        return { header: handler.header(outcome.revision) };
      },
    ),
    "/etcdserverpb.Lease/LeaseKeepAlive": streaming(
      { request: etcd.leaseKeepAliveRequestWire, response: etcd.leaseKeepAliveResponseWire },
      (call) => keepAlive(handler, call),
    ),
    "/etcdserverpb.Lease/LeaseTimeToLive": unary(
      { request: etcd.leaseTimeToLiveRequestWire, response: etcd.leaseTimeToLiveResponseWire },
      (request, caller) => timeToLive(handler, { request, caller }),
    ),
    "/etcdserverpb.Lease/LeaseLeases": unary(
      { request: etcd.leaseLeasesRequestWire, response: etcd.leaseLeasesResponseWire },
      async (_request, caller) => {
        const who = handler.identityOf(caller);
        const all = await inTime(Promise.resolve(handler.shardLeases?.list(who)));
        return inSlices(listLeases(handler, all ?? ownLeases(handler, who)), caller);
      },
    ),
  };
}

/** Without an id the server chooses one. */
export async function grantLease(
  handler: ClusterHandler,
  { request, caller }: { readonly request: etcd.LeaseGrantRequest; readonly caller: Caller },
): Promise<etcd.LeaseGrantResponse> {
  handler.assertKnown(caller);
  const isFull = handler.backend.machine.leases.size >= requestLimits.leasesMax;
  if (isFull) throw new ClusterError("LEASES_TOO_MANY");
  const id = request.id === 0n && handler.shardLeases === undefined ? randomId() : request.id;
  const outcome = await handler.propose({ leaseGrant: { ...request, id } }, caller);
  assert(outcome.kind === "leaseGrant", "a grant is answered as one");
  return { ...outcome.response, header: handler.header(outcome.revision) };
}

function randomId(): bigint {
  return BigInt.asUintN(63, randomBytes(8).readBigUInt64BE()) | 1n;
}

/** The caller is identified once, since a stream outlives the token that it began with. */
async function keepAlive(
  handler: ClusterHandler,
  call: StreamCall<etcd.LeaseKeepAliveRequest, etcd.LeaseKeepAliveResponse>,
): Promise<void> {
  const { username } = handler.identityOf(call);
  const renew = async (id: bigint): Promise<void> => {
    const { shardLeases, backend } = handler;
    const who = { username, authRevision: backend.machine.auth.revision };
    refuse(checkLease(handler, { who, id, kind: "write" }));
    // Take the header before renewing, so that any later expiry has a later revision.
    const header = handler.header();
    const ttl = await inTime(shardLeases?.keepAlive(id, who) ?? backend.keepAlive(id));
    await call.send({ header, id, ttl });
  };
  const failed = Promise.withResolvers<never>();
  const running = new Set<Promise<unknown>>();
  const receive = async (): Promise<void> => {
    for (let request; (request = await call.receive()) !== undefined;) {
      const renewal: Promise<unknown> = renew(request.id).then(() => running.delete(renewal));
      running.add(renewal);
      renewal.catch(failed.reject);
      // A shard that does not answer must not hold up the renewals of the others' leases.
      const runningMax = handler.shardLeases === undefined ? 1 : etcdLimits.renewalsMax;
      if (running.size >= runningMax) await Promise.race(running);
    }
    await Promise.all(running);
  };
  await Promise.race([receive(), failed.promise]);
}

async function timeToLive(
  handler: ClusterHandler,
  asked: { readonly request: etcd.LeaseTimeToLiveRequest; readonly caller: Caller },
): Promise<etcd.LeaseTimeToLiveResponse | Uint8Array> {
  const { id, keys } = asked.request;
  handler.assertKnown(asked.caller);
  const who = handler.identityOf(asked.caller);
  const found = await inTime(Promise.resolve(handler.shardLeases?.timeToLive(asked.request, who)));
  if (found !== undefined)
    return inSlices(encodeTime(found, { header: handler.header(), id }), asked.caller);
  const { ttl, granted } = await inTime(handler.backend.timeToLive(id));
  if (keys) refuse(checkLease(handler, { who, id, kind: "read" }));
  const response = { header: handler.header(), id, ttl, grantedTtl: granted, keys: [] };
  if (!keys || ttl < 0n) return response;
  return inSlices(withKeys(handler, { who, response }), asked.caller);
}

/** @yields between pieces */
function* encodeTime(
  { ttl, granted: grantedTtl, keys: names }: Awaited<ReturnType<ShardLeases["timeToLive"]>>,
  head: Pick<etcd.LeaseTimeToLiveResponse, "header" | "id">,
): Work<Uint8Array> {
  const wire = etcd.leaseTimeToLiveResponseWire;
  const pieces = [wire.encode({ ...head, ttl, grantedTtl, keys: [] })];
  for (let at = 0; at < names.length; at += listedPerStep) {
    const keys = names.slice(at, at + listedPerStep).map((name) => bytesFromLatin1(name));
    pieces.push(wire.encode({ ...wire.empty(), keys }));
    yield;
  }
  return concatBytes(pieces);
}

/**
 * Concatenated messages merge, so a long list is encoded in pieces.
 * @yields between pieces
 */
function* withKeys(
  handler: ClusterHandler,
  { who, response }: { readonly who: Identity; readonly response: etcd.LeaseTimeToLiveResponse },
): Work<Uint8Array> {
  const wire = etcd.leaseTimeToLiveResponseWire;
  const pieces = [wire.encode(response)];
  const { id } = response;
  for (let [from, bytes] = ["", 0]; ;) {
    // Keys may be attached, and a snapshot may replace the machine, between pieces.
    refuse(checkLease(handler, { who, id, kind: "read" }));
    const names: string[] = [];
    for (const name of handler.backend.machine.leases.keysOf(id, from)) {
      if (names.push(name) === listedPerStep) break;
    }
    const piece = wire.encode({
      ...wire.empty(),
      keys: names.map((name) => bytesFromLatin1(name)),
    });
    pieces.push(piece);
    bytes += piece.length;
    if (bytes > requestLimits.responseBytesMax) throw new ClusterError("RESPONSE_TOO_LARGE");
    if (names.length < listedPerStep) return concatBytes(pieces);
    from = `${names.at(-1)}\0`;
    yield;
  }
}

/** @yields the ids of this cluster's leases @throws ClusterError at one that is not permitted */
function* ownLeases(handler: ClusterHandler, who: Identity): Generator<bigint> {
  for (const { id } of handler.backend.machine.leases.leases()) {
    refuse(checkLease(handler, { who, id, kind: "read" }));
    yield id;
  }
}

/** @yields between pieces of the list */
function* listLeases(handler: ClusterHandler, ids: Iterable<bigint>): Work<Uint8Array> {
  const wire = etcd.leaseLeasesResponseWire;
  const pieces = [wire.encode({ header: handler.header(), leases: [] })];
  let leases: { readonly id: bigint }[] = [];
  for (const id of ids) {
    if (leases.push({ id }) < listedPerStep) continue;
    pieces.push(wire.encode({ header: undefined, leases }));
    leases = [];
    yield;
  }
  return concatBytes([...pieces, wire.encode({ header: undefined, leases })]);
}

/** Listing a lease's keys or renewing it needs permission for each of its keys. */
function checkLease(
  handler: ClusterHandler,
  { who, ...use }: { readonly who: Identity; readonly id: bigint; readonly kind: "read" | "write" },
): ClusterError | undefined {
  const { auth, leases } = handler.backend.machine;
  if (!auth.isEnabled) return undefined;
  if (who.username === "") return new ClusterError("USER_EMPTY");
  return checkLeaseKeys({ access: auth.access, who, leases }, use);
}
