/** The paths of etcd's JSON gateway under `/v3/`, and the gRPC method behind each. */

const services: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "etcdserverpb.KV": {
    "kv/range": "Range",
    "kv/put": "Put",
    "kv/deleterange": "DeleteRange",
    "kv/txn": "Txn",
    "kv/compaction": "Compact",
  },
  "etcdserverpb.Watch": { watch: "Watch" },
  "etcdserverpb.Lease": {
    "lease/grant": "LeaseGrant",
    "lease/keepalive": "LeaseKeepAlive",
    "lease/revoke": "LeaseRevoke",
    "lease/timetolive": "LeaseTimeToLive",
    "lease/leases": "LeaseLeases",
    "kv/lease/revoke": "LeaseRevoke",
    "kv/lease/timetolive": "LeaseTimeToLive",
    "kv/lease/leases": "LeaseLeases",
  },
  "etcdserverpb.Cluster": {
    "cluster/member/add": "MemberAdd",
    "cluster/member/list": "MemberList",
    "cluster/member/promote": "MemberPromote",
    "cluster/member/remove": "MemberRemove",
    "cluster/member/update": "MemberUpdate",
  },
  "etcdserverpb.Maintenance": {
    "maintenance/alarm": "Alarm",
    "maintenance/defragment": "Defragment",
    "maintenance/downgrade": "Downgrade",
    "maintenance/hash": "Hash",
    "maintenance/hashkv": "HashKV",
    "maintenance/snapshot": "Snapshot",
    "maintenance/status": "Status",
    "maintenance/transfer-leadership": "MoveLeader",
  },
  "etcdserverpb.Auth": {
    "auth/authenticate": "Authenticate",
    "auth/disable": "AuthDisable",
    "auth/enable": "AuthEnable",
    "auth/status": "AuthStatus",
    "auth/role/add": "RoleAdd",
    "auth/role/delete": "RoleDelete",
    "auth/role/get": "RoleGet",
    "auth/role/grant": "RoleGrantPermission",
    "auth/role/list": "RoleList",
    "auth/role/revoke": "RoleRevokePermission",
    "auth/user/add": "UserAdd",
    "auth/user/changepw": "UserChangePassword",
    "auth/user/delete": "UserDelete",
    "auth/user/get": "UserGet",
    "auth/user/grant": "UserGrantRole",
    "auth/user/list": "UserList",
    "auth/user/revoke": "UserRevokeRole",
  },
  "pyralog.cluster.v1.Sql": { "sql/query": "Query", "sql/infercolumns": "InferColumns" },
  "pyralog.cluster.v1.Tables": {
    "tables/create": "Create",
    "tables/alter": "Alter",
    "tables/drop": "Drop",
    "tables/list": "List",
    "tables/createindex": "CreateIndex",
    "tables/dropindex": "DropIndex",
    "tables/find": "Find",
  },
  "pyralog.cluster.v1.Shards": {
    "shards/map": "Map",
    "shards/list": "List",
    "shards/progress": "Progress",
  },
  "pyralog.cluster.v1.History": {
    "history/enable": "Enable",
    "history/list": "List",
    "history/head": "Head",
    "history/entries": "Entries",
    "history/changes": "Changes",
    "history/inclusion": "Inclusion",
    "history/consistency": "Consistency",
    "history/erase": "Erase",
  },
  "v3lockpb.Lock": { "lock/lock": "Lock", "lock/unlock": "Unlock" },
  "v3electionpb.Election": {
    "election/campaign": "Campaign",
    "election/leader": "Leader",
    "election/observe": "Observe",
    "election/proclaim": "Proclaim",
    "election/resign": "Resign",
  },
};

/** From `kv/range` to `/etcdserverpb.KV/Range`. */
export const routes: ReadonlyMap<string, string> = new Map(
  Object.entries(services).flatMap(([service, methods]) =>
    Object.entries(methods).map(([route, method]) => [route, `/${service}/${method}`] as const),
  ),
);

/** Routes whose body is a stream of JSON objects; all others take exactly one. */
export const clientStreams: ReadonlySet<string> = new Set(["watch", "lease/keepalive"]);
