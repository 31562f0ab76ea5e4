/** etcdserverpb.Maintenance: alarms, status, hashes, snapshots and leadership transfer. */
import { createHash } from "node:crypto";
import { assert } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { alarmType, ClusterError } from "#cluster/mvcc";
import { refuse, valueOf, type ClusterHandler } from "../cluster-handler.ts";
import { inTime } from "../request-timeout.ts";
import { inSlices, streaming, unary, type Methods, type StreamCall } from "#api/grpc";

/** The etcd versions that are reported to clients: of the API, and of the snapshot format. */
export const versions = { api: "3.6.16", storage: "3.6.0" } as const;
/** With this metadata a caller accepts a snapshot that lacks the keys of other shards. */
export const oneShardHeader = "pyralog-one-shard";
/** Clients require a snapshot's length, without its hash, to be a multiple of this. */
const snapshotUnitBytes = 512;

export function maintenanceMethods(handler: ClusterHandler): Methods {
  return {
    ...hashMethods(handler),
    "/etcdserverpb.Maintenance/Alarm": unary(
      { request: etcd.alarmRequestWire, response: etcd.alarmResponseWire },
      async (alarm, caller) => {
        if (alarm.action === etcd.alarmAction.get) handler.assertKnown(caller);
        else handler.assertAdministrator(caller);
        const outcome = await handler.propose({ alarm }, caller);
        assert(outcome.kind === "alarm", "an alarm is answered as one");
        const alarms = [...outcome.response.alarms, ...answerDamage(handler, alarm)];
        return { alarms, header: handler.header(outcome.revision) };
      },
    ),
    "/etcdserverpb.Maintenance/Status": unary(
      { request: etcd.statusRequestWire, response: etcd.statusResponseWire },
      (_request, caller) => {
        handler.assertKnown(caller);
        return Promise.resolve(statusOf(handler));
      },
    ),
    "/etcdserverpb.Maintenance/Defragment": unary(
      { request: etcd.defragmentRequestWire, response: etcd.defragmentResponseWire },
      async (_request, caller) => {
        handler.assertAdministrator(caller);
        await handler.backend.defragment();
        return { header: undefined };
      },
    ),
    "/etcdserverpb.Maintenance/Snapshot": streaming(
      { request: etcd.snapshotRequestWire, response: etcd.snapshotResponseWire },
      (call) => sendSnapshot(handler, call),
    ),
    "/etcdserverpb.Maintenance/MoveLeader": unary(
      { request: etcd.moveLeaderRequestWire, response: etcd.moveLeaderResponseWire },
      async ({ targetId }, caller) => {
        handler.assertAdministrator(caller);
        const { leader } = handler.backend.status();
        if (leader !== handler.backend.header().memberId) throw new ClusterError("NOT_LEADER");
        const target = handler.backend.members().find(({ id }) => id === targetId);
        if (target === undefined || target.isLearner) throw new ClusterError("TRANSFEREE_BAD");
        await inTime(handler.backend.moveLeader(targetId));
        return { header: undefined };
      },
    ),
  };
}

/** Lists or disarms the alarm that this member has on its own. */
function answerDamage(
  { backend }: ClusterHandler,
  { action, memberId, alarm }: etcd.AlarmRequest,
): readonly etcd.AlarmMember[] {
  if (backend.damage?.isFound !== true) return [];
  const own = { memberId: backend.header().memberId, alarm: alarmType.corrupt };
  if (action === etcd.alarmAction.get) return alarm === alarmType.noSpace ? [] : [own];
  const isOwn = memberId === own.memberId && alarm === own.alarm;
  if (action !== etcd.alarmAction.deactivate || !isOwn) return [];
  backend.damage.disarm();
  return [own];
}

function hashMethods(handler: ClusterHandler): Methods {
  return {
    "/etcdserverpb.Maintenance/Hash": unary(
      { request: etcd.hashRequestWire, response: etcd.hashResponseWire },
      async (_request, caller) => {
        handler.assertAdministrator(caller);
        const { hash } = valueOf(await inSlices(handler.backend.machine.hashKv(0n), caller));
        return { header: handler.header(), hash };
      },
    ),
    "/etcdserverpb.Maintenance/HashKV": unary(
      { request: etcd.hashKVRequestWire, response: etcd.hashKVResponseWire },
      async ({ revision }, caller) => {
        handler.assertAdministrator(caller);
        const answer = valueOf(await inSlices(handler.backend.machine.hashKv(revision), caller));
        const { hash, compactRevision, hashRevision } = answer;
        return {
          header: handler.header(),
          hash,
          compactRevision: BigInt(compactRevision),
          hashRevision: BigInt(hashRevision),
        };
      },
    ),
  };
}

function statusOf(handler: ClusterHandler): etcd.StatusResponse {
  const { machine } = handler.backend;
  const status = handler.backend.status();
  const header = handler.header();
  const alarms = handler.alarms().map(({ memberId, alarm }) => {
    const name = alarm === alarmType.noSpace ? "NOSPACE" : "CORRUPT";
    return `memberID:${String(memberId)} alarm:${name} `;
  });
  return {
    header,
    version: versions.api,
    storageVersion: versions.storage,
    dbSize: BigInt(machine.sizeBytes),
    dbSizeInUse: BigInt(machine.sizeInUseBytes),
    dbSizeQuota: status.quotaBytes,
    leader: status.leader,
    raftIndex: status.raftIndex,
    raftAppliedIndex: status.raftAppliedIndex,
    raftTerm: header.raftTerm,
    isLearner: status.isLearner,
    errors: [...(status.leader === 0n ? ["etcdserver: no leader"] : []), ...alarms],
    downgradeInfo: { enabled: false, targetVersion: "" },
  };
}

function snapshotOf(
  { backend, replicator }: ClusterHandler,
  { isOneShard }: { readonly isOneShard: boolean },
): AsyncIterable<Uint8Array> {
  const { shards } = backend.machine.replicas.routes;
  if (isOneShard) return backend.snapshot();
  const isSplit = shards.isUnified && shards.state.map.shards.length > 1;
  if (isSplit && replicator !== undefined) return replicator.snapshotOfAllShards();
  refuse(shards.checkSnapshot());
  return backend.snapshot();
}

/** The data, zeros up to the next whole unit, and the SHA-256 of both. */
async function sendSnapshot(
  handler: ClusterHandler,
  call: StreamCall<etcd.SnapshotRequest, etcd.SnapshotResponse>,
): Promise<void> {
  await call.receive();
  handler.assertAdministrator(call);
  const file = snapshotOf(handler, { isOneShard: call.header(oneShardHeader) === "true" });
  const hash = createHash("sha256");
  // The remaining size is unknown until everything has been read.
  const send = (blob: Uint8Array): Promise<void> =>
    call.send({ header: undefined, remainingBytes: 0n, blob, version: versions.storage });
  let length = 0;
  for await (const chunk of file) {
    length += chunk.length;
    hash.update(chunk);
    await send(chunk);
  }
  const padding = new Uint8Array(
    (snapshotUnitBytes - (length % snapshotUnitBytes)) % snapshotUnitBytes,
  );
  await send(padding);
  await send(new Uint8Array(hash.update(padding).digest()));
}
