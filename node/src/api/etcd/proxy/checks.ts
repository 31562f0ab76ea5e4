/** What the data port does with a call before, or instead of, passing it to etcd. */
import { defined, latin1FromBytes } from "@pyralog/chain/base";
import {
  bytes as bytesField,
  embedded,
  etcd,
  message as messageOf,
  type Message,
} from "@pyralog/chain/codec";
import { decoded, inSlices, type Caller } from "#api/grpc";
import {
  overlaps,
  singleKey,
  type EtcdMember,
  type Write,
  type Written,
} from "#cluster/external-etcd";
import {
  checkDeleteRangeRequest,
  checkPutRequest,
  checkTxnInSteps,
  ClusterError,
  isReadOnly,
  type KeyRange,
  writtenRanges,
} from "#cluster/mvcc";
import { rangeOfPrefix } from "#cluster/replicas";
import type { Replicator } from "#federation/replication";
import { refuse } from "../cluster-handler.ts";
import { forwardWrite } from "./forward-write.ts";
import type { Upstream } from "./upstream.ts";

export interface CheckParts {
  readonly member: EtcdMember;
  readonly replicator: Replicator;
  readonly upstream: Upstream;
}

/** Resolves with the response, or with undefined if the call is to go on. */
export type Check = (request: Uint8Array, caller: Caller) => Promise<Uint8Array | void>;

/** Errors that mean the write had no effect because the home of its keys changed. */
const rerouted: ReadonlySet<string> = new Set(["NOT_LEADER", "REPLICA_NOT_HOME", "REPLICA_MOVING"]);

/** The first field of a lock request and a campaign, and the key of an unlock request. */
const nameWire = messageOf("pyralog.cluster.RecipeName", { name: bytesField(1) });
/** The first field of a proclamation and a resignation. */
const leaderWire = messageOf("pyralog.cluster.RecipeLeader", {
  leader: embedded(1, messageOf("pyralog.cluster.RecipeKey", { key: bytesField(2) })),
});

export function checksOf(parts: CheckParts): Readonly<Record<string, Check>> {
  return { ...keyValueChecks(parts), ...recipeChecks(parts), ...ownChecks(parts) };
}

function keyValueChecks(parts: CheckParts): Readonly<Record<string, Check>> {
  const { member } = parts;
  return {
    "/etcdserverpb.KV/Range": async (bytes, caller) => {
      const range = await decoded(etcd.rangeRequestWire, { bytes, caller });
      if (!range.serializable) await member.readBarrier({ range });
    },
    "/etcdserverpb.KV/Put": async (bytes, caller) => {
      const put = await decoded(etcd.putRequestWire, { bytes, caller });
      refuse(checkPutRequest(put));
      const done = await write({ put }, { ...parts, caller });
      return done && encoded(etcd.putResponseWire, [done, done.response.responsePut]);
    },
    "/etcdserverpb.KV/DeleteRange": async (bytes, caller) => {
      const deleteRange = await decoded(etcd.deleteRangeRequestWire, { bytes, caller });
      refuse(checkDeleteRangeRequest(deleteRange));
      const done = await write({ deleteRange }, { ...parts, caller });
      const wire = etcd.deleteRangeResponseWire;
      return done && encoded(wire, [done, done.response.responseDeleteRange]);
    },
    "/etcdserverpb.KV/Txn": async (bytes, caller) => {
      const txn = await decoded(etcd.txnRequestWire, { bytes, caller });
      // etcd applies its own limit on operations.
      refuse(await inSlices(checkTxnInSteps(txn, Number.MAX_SAFE_INTEGER), caller));
      if (isReadOnly(txn)) return member.readBarrier({ txn });
      const done = await write({ txn }, { ...parts, caller });
      return done && encoded(etcd.txnResponseWire, [done, done.response.responseTxn]);
    },
  };
}

/** Returns undefined if the request writes no shared key, so that etcd can take it as it is. */
async function write(
  request: Write,
  parts: CheckParts & { readonly caller: Caller },
): Promise<Written | undefined> {
  const { member, upstream, caller } = parts;
  const ranges = [...writtenRanges(request)];
  const own = member.layout.reserved.find((one) => ranges.some((range) => overlaps(one, range)));
  if (own !== undefined) {
    throw new ClusterError("ENGINE_UNSUPPORTED", `writing the node's own keys in ${own.from}`);
  }
  await member.readBarrier(request);
  if (!ranges.some((range) => member.isShared(range))) {
    refuse(member.machine.across.checkFree(request));
    return undefined;
  }
  await upstream.assertWrites(request, caller);
  const attempt = (): Promise<Written> => {
    const route = member.machine.replicas.routes.routeOf(request, "write");
    const isLocal = route.kind === "ok" && route.value.kind === "local";
    return isLocal ? member.writeShared(request) : forwardWrite(request, parts);
  };
  return attempt().catch((error: unknown) => {
    if (error instanceof ClusterError && rerouted.has(error.code)) return attempt();
    throw error;
  });
}

/** etcd writes the keys of its locks and elections itself, so they cannot be shared. */
function recipeChecks({ member }: CheckParts): Readonly<Record<string, Check>> {
  const check = async (range: KeyRange): Promise<void> => {
    await member.readBarrier();
    if (!member.isShared(range)) return;
    throw new ClusterError("ENGINE_UNSUPPORTED", "a lock or election under a shared prefix");
  };
  const byName: Check = async (bytes, caller) =>
    check(rangeOfPrefix(`${await nameIn(bytes, caller)}/`));
  const byLeader: Check = async (bytes, caller) => {
    const { leader } = await decoded(leaderWire, { bytes, caller });
    return check(singleKey(latin1FromBytes(leader.key)));
  };
  return {
    "/v3lockpb.Lock/Lock": byName,
    "/v3lockpb.Lock/Unlock": async (bytes, caller) => check(singleKey(await nameIn(bytes, caller))),
    "/v3electionpb.Election/Campaign": byName,
    "/v3electionpb.Election/Proclaim": byLeader,
    "/v3electionpb.Election/Resign": byLeader,
  };
}

async function nameIn(bytes: Uint8Array, caller: Caller): Promise<string> {
  return latin1FromBytes((await decoded(nameWire, { bytes, caller })).name);
}

/** The node answers these itself, for callers that etcd authorises. */
function ownChecks({ upstream }: CheckParts): Readonly<Record<string, Check>> {
  const update = ({ key }: { readonly key: Uint8Array }, caller: Caller): Promise<void> => {
    const put = { ...etcd.putRequestWire.empty(), key, prevKv: true };
    refuse(checkPutRequest(put));
    return upstream.assertWrites({ put }, caller);
  };
  return {
    "/pyralog.cluster.v1.Ids/Allocate": (_bytes, caller) => upstream.assertKnown(caller),
    "/pyralog.cluster.v1.Discovery/List": () => Promise.resolve(),
    "/pyralog.cluster.v1.Crdt/Increment": async (bytes, caller) =>
      update(await decoded(etcd.incrementRequestWire, { bytes, caller }), caller),
    "/pyralog.cluster.v1.Crdt/ChangeSet": async (bytes, caller) =>
      update(await decoded(etcd.changeSetRequestWire, { bytes, caller }), caller),
    "/pyralog.cluster.v1.Crdt/Conflicts": async (bytes, caller) => {
      const { prefix } = await decoded(etcd.conflictsRequestWire, { bytes, caller });
      return upstream.assertReads(rangeOfPrefix(latin1FromBytes(prefix)), caller);
    },
  };
}

function encoded<Response>(
  wire: Message<Response>,
  [{ header }, response]: readonly [Written, Response | undefined],
): Uint8Array {
  return wire.encode({ ...defined(response, "a response is of its request's kind"), header });
}
