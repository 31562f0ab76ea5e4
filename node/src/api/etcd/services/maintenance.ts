/** etcdserverpb.Maintenance: alarms, status, hashes, backups, and who leads. */
import { createHash } from "node:crypto";
import { assert } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { alarmType, ClusterError } from "#cluster/mvcc";
import { valueOf, type ClusterHandler } from "../cluster-handler.ts";
import { inSlices } from "../in-slices.ts";
import { inTime } from "../request-timeout.ts";
import { streaming, unary, type Methods, type StreamCall } from "#api/grpc";

/** Whose API this is, as clients ask for it; the second is the format of a backup. */
export const versions = { api: "3.6.16", storage: "3.6.0" } as const;
/** Clients take no backup of another length, its hash left out. */
const snapshotUnitBytes = 512;

export function maintenanceMethods(door: ClusterHandler): Methods {
  return {
    ...hashMethods(door),
    "/etcdserverpb.Maintenance/Alarm": unary(
      { request: etcd.alarmRequestWire, response: etcd.alarmResponseWire },
      async (alarm, caller) => {
        if (alarm.action === etcd.alarmAction.get) door.assertKnown(caller);
        else door.assertAdministrator(caller);
        const outcome = await door.propose({ alarm }, caller);
        assert(outcome.kind === "alarm", "an alarm is answered as one");
        return { ...outcome.response, header: door.header(outcome.revision) };
      },
    ),
    "/etcdserverpb.Maintenance/Status": unary(
      { request: etcd.statusRequestWire, response: etcd.statusResponseWire },
      (_request, caller) => {
        door.assertKnown(caller);
        return Promise.resolve(statusOf(door));
      },
    ),
    "/etcdserverpb.Maintenance/Defragment": unary(
      { request: etcd.defragmentRequestWire, response: etcd.defragmentResponseWire },
      async (_request, caller) => {
        door.assertAdministrator(caller);
        await door.backend.defragment();
        return { header: undefined };
      },
    ),
    "/etcdserverpb.Maintenance/Snapshot": streaming(
      { request: etcd.snapshotRequestWire, response: etcd.snapshotResponseWire },
      (call) => sendSnapshot(door, call),
    ),
    "/etcdserverpb.Maintenance/MoveLeader": unary(
      { request: etcd.moveLeaderRequestWire, response: etcd.moveLeaderResponseWire },
      async ({ targetId }, caller) => {
        door.assertAdministrator(caller);
        const { leader } = door.backend.status();
        if (leader !== door.backend.header().memberId) throw new ClusterError("NOT_LEADER");
        const target = door.backend.members().find(({ id }) => id === targetId);
        if (target === undefined || target.isLearner) throw new ClusterError("TRANSFEREE_BAD");
        await inTime(door.backend.moveLeader(targetId));
        return { header: undefined };
      },
    ),
  };
}

function hashMethods(door: ClusterHandler): Methods {
  return {
    "/etcdserverpb.Maintenance/Hash": unary(
      { request: etcd.hashRequestWire, response: etcd.hashResponseWire },
      async (_request, caller) => {
        door.assertAdministrator(caller);
        const { hash } = valueOf(await inSlices(door.backend.machine.hashKv(0n), caller));
        return { header: door.header(), hash };
      },
    ),
    "/etcdserverpb.Maintenance/HashKV": unary(
      { request: etcd.hashKVRequestWire, response: etcd.hashKVResponseWire },
      async ({ revision }, caller) => {
        door.assertAdministrator(caller);
        const answer = valueOf(await inSlices(door.backend.machine.hashKv(revision), caller));
        const { hash, compactRevision, hashRevision } = answer;
        return {
          header: door.header(),
          hash,
          compactRevision: BigInt(compactRevision),
          hashRevision: BigInt(hashRevision),
        };
      },
    ),
  };
}

function statusOf(door: ClusterHandler): etcd.StatusResponse {
  const { machine } = door.backend;
  const status = door.backend.status();
  const header = door.header();
  const alarms = machine.alarms.raised().map(({ memberId, alarm }) => {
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

/** The data, zeros up to the next whole unit, and the SHA-256 of both. */
async function sendSnapshot(
  door: ClusterHandler,
  call: StreamCall<etcd.SnapshotRequest, etcd.SnapshotResponse>,
): Promise<void> {
  await call.receive();
  door.assertAdministrator(call);
  const hash = createHash("sha256");
  // How much is left is not known before it has been read.
  const send = (blob: Uint8Array): Promise<void> =>
    call.send({ header: undefined, remainingBytes: 0n, blob, version: versions.storage });
  let length = 0;
  for await (const chunk of door.backend.snapshot()) {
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
