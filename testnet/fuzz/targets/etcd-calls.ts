/** A valid request for each method of the data port that takes fields. */
import { bytesFromText as text } from "@pyralog/chain/base";
import { bytes, etcd, int64, message, optional, type Message } from "@pyralog/chain/codec";
import { memberIdOf } from "@pyralog/node/cluster/machine";
import { requestLimits } from "@pyralog/node/cluster/mvcc";

export interface Call {
  readonly path: string;
  readonly request: Uint8Array;
}

export const memberName = "fuzzed";
export const lease = 7n;
/** The name of the user and of the role that exist from the start. */
export const name = "known";

const [key, rangeEnd, value] = [text("k/1"), text("k0"), text("value")];
const [id, account] = [BigInt(memberIdOf(memberName)), new Uint8Array(20).fill(1)];
const peerUrls = [`tcp://${memberName}@127.0.0.1:2380`];

const turnWire = message("Turn", { name: bytes(1), lease: int64(2), value: bytes(3) });
const leaderWire = message("Leader", { name: bytes(1), key: bytes(2), rev: int64(3) });
const proclaimWire = message("Proclaim", { leader: optional(1, leaderWire), value: bytes(2) });

function whole<Value>(wire: Message<Value>, fields: Partial<Value>): Value {
  return { ...wire.empty(), ...fields };
}

const callsOf =
  (service: string) =>
  <Value>(...[method, wire, fields]: [string, Message<Value>, Partial<Value>]): Call => ({
    path: `/${service}/${method}`,
    request: wire.encode(whole(wire, fields)),
  });

const kv = callsOf("etcdserverpb.KV");
const leases = callsOf("etcdserverpb.Lease");
const auth = callsOf("etcdserverpb.Auth");
const maintenance = callsOf("etcdserverpb.Maintenance");
const members = callsOf("etcdserverpb.Cluster");
const election = callsOf("v3electionpb.Election");
const own = (service: string): typeof kv => callsOf(`pyralog.cluster.v1.${service}`);

const sorted = { limit: 2n, revision: 2n, sortOrder: 2, sortTarget: 4, minModRevision: 1n };
const range = whole(etcd.rangeRequestWire, { key, rangeEnd, ...sorted, keysOnly: true });
const put = whole(etcd.putRequestWire, { key: text("j"), value, lease, prevKv: true });
const deletion = { key, rangeEnd, prevKv: true };
const compare = [whole(etcd.compareWire, { key, rangeEnd, value, target: 3, result: 3 })];
const operations = [
  { requestRange: range },
  { requestPut: put },
  { requestDeleteRange: deletion },
].map((operation) => whole(etcd.requestOpWire, operation));
const leader = { name: text("e"), key: text("e/7"), rev: 0n };

/** The decoder accepts transactions nested 32 deep. */
function nested(depth: number): etcd.TxnRequest {
  if (depth === 1) return { compare, success: [], failure: [] };
  const inside = [whole(etcd.requestOpWire, { requestTxn: nested(depth - 1) })];
  return { compare: [], success: inside, failure: operations.slice(1, 2) };
}

/** Names at the limit and just beyond it, which random changes seldom reach. */
function longNames(length: number): readonly Call[] {
  const [long, prefix] = ["n".repeat(length), new Uint8Array(length).fill(0xfe)];
  return [
    auth("RoleAdd", etcd.authRoleAddRequestWire, { name: long }),
    auth("UserAdd", etcd.authUserAddRequestWire, { name: long, options: { noPassword: true } }),
    own("Across")("Grant", etcd.grantRequestWire, {
      grant: { account, prefix, isReadOnly: true, price: undefined },
    }),
    own("Across")("Revoke", etcd.revokeRequestWire, { account, prefix }),
    kv("Put", etcd.putRequestWire, { key: prefix }),
    callsOf("v3lockpb.Lock")("Lock", turnWire, { name: prefix, lease }),
  ];
}

export const calls: readonly Call[] = [
  ...longNames(requestLimits.nameBytesMax),
  ...longNames(requestLimits.nameBytesMax + 1),
  kv("Put", etcd.putRequestWire, { ...put, key }),
  kv("Range", etcd.rangeRequestWire, range),
  kv("Txn", etcd.txnRequestWire, { compare, success: operations, failure: operations }),
  kv("Txn", etcd.txnRequestWire, nested(32)),
  kv("DeleteRange", etcd.deleteRangeRequestWire, deletion),
  kv("Compact", etcd.compactionRequestWire, { revision: 2n, physical: true }),
  callsOf("etcdserverpb.Watch")("Watch", etcd.watchRequestWire, {
    createRequest: whole(etcd.watchCreateRequestWire, { ...deletion, startRevision: 2n }),
  }),
  leases("LeaseGrant", etcd.leaseGrantRequestWire, { id: 8n, ttl: 5n }),
  leases("LeaseKeepAlive", etcd.leaseKeepAliveRequestWire, { id: lease }),
  leases("LeaseTimeToLive", etcd.leaseTimeToLiveRequestWire, { id: lease, keys: true }),
  leases("LeaseRevoke", etcd.leaseRevokeRequestWire, { id: 8n }),
  auth("RoleAdd", etcd.authRoleAddRequestWire, { name: "role" }),
  auth("RoleGrantPermission", etcd.authRoleGrantPermissionRequestWire, {
    name,
    perm: { permType: 2, key, rangeEnd },
  }),
  auth("RoleGet", etcd.authRoleGetRequestWire, { role: name }),
  auth("RoleRevokePermission", etcd.authRoleRevokePermissionRequestWire, {
    role: name,
    key,
    rangeEnd,
  }),
  auth("UserAdd", etcd.authUserAddRequestWire, { name: "user", options: { noPassword: true } }),
  auth("UserChangePassword", etcd.authUserChangePasswordRequestWire, { name, password: "secret" }),
  auth("UserGrantRole", etcd.authUserGrantRoleRequestWire, { user: name, role: name }),
  auth("UserGet", etcd.authUserGetRequestWire, { name }),
  auth("UserRevokeRole", etcd.authUserRevokeRoleRequestWire, { name, role: name }),
  auth("UserDelete", etcd.authUserDeleteRequestWire, { name: "user" }),
  auth("RoleDelete", etcd.authRoleDeleteRequestWire, { role: "role" }),
  auth("Authenticate", etcd.authenticateRequestWire, { name, password: "secret" }),
  maintenance("Alarm", etcd.alarmRequestWire, { action: 2, memberId: id, alarm: 1 }),
  maintenance("HashKV", etcd.hashKVRequestWire, { revision: 2n }),
  maintenance("MoveLeader", etcd.moveLeaderRequestWire, { targetId: id }),
  maintenance("Defragment", etcd.defragmentRequestWire, {}),
  callsOf("v3lockpb.Lock")("Lock", turnWire, { name: text("l"), lease }),
  callsOf("v3lockpb.Lock")("Unlock", turnWire, { name: text("l/7") }),
  election("Proclaim", proclaimWire, { leader, value }),
  election("Campaign", turnWire, { name: text("e"), lease, value }),
  election("Leader", turnWire, { name: text("e") }),
  election("Observe", turnWire, { name: text("e") }),
  election("Resign", proclaimWire, { leader }),
  own("Bulk")("Ingest", etcd.bulkBatchWire, {
    client: 1n,
    sequence: 1n,
    puts: [{ key, value, lease }],
  }),
  own("Bulk")("Read", etcd.bulkReadsWire, { reads: [range] }),
  own("Ids")("Allocate", etcd.allocateIdsRequestWire, { kind: 1, count: 3 }),
  own("Across")("Grant", etcd.grantRequestWire, {
    grant: { account, prefix: key, isReadOnly: true, price: undefined },
  }),
  own("Across")("Revoke", etcd.revokeRequestWire, { account, prefix: key }),
  own("Partitions")("Split", etcd.partitionSplitRequestWire, { key: text("m") }),
  own("Partitions")("MoveLeader", etcd.partitionMoveLeaderRequestWire, {
    partition: 1,
    member: id,
  }),
  members("MemberUpdate", etcd.memberUpdateRequestWire, { id, peerUrls }),
  members("MemberPromote", etcd.memberPromoteRequestWire, { id }),
  members("MemberRemove", etcd.memberRemoveRequestWire, { id }),
  members("MemberAdd", etcd.memberAddRequestWire, {
    peerUrls: ["tcp://other@host:1"],
    isLearner: true,
  }),
];
