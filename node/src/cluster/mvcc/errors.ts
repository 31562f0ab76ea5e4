/** The cluster's client errors, with etcd's gRPC status and text (api/v3rpc/rpctypes). */
import { ChainError } from "@pyralog/chain/base";

const grpcStatus = {
  cancelled: 1,
  invalidArgument: 3,
  deadlineExceeded: 4,
  notFound: 5,
  permissionDenied: 7,
  resourceExhausted: 8,
  failedPrecondition: 9,
  aborted: 10,
  outOfRange: 11,
  unavailable: 14,
  dataLoss: 15,
  unauthenticated: 16,
} as const;

const { invalidArgument, failedPrecondition, outOfRange, unavailable } = grpcStatus;
const { notFound, resourceExhausted } = grpcStatus;

interface Refusal {
  readonly status: number;
  readonly text: string;
}

const refusal = (status: number, text: string): Refusal => ({
  status,
  text: `etcdserver: ${text}`,
});

const refusals = {
  KEY_EMPTY: refusal(invalidArgument, "key is not provided"),
  KEY_NOT_FOUND: refusal(invalidArgument, "key not found"),
  VALUE_PROVIDED: refusal(invalidArgument, "value is provided"),
  LEASE_PROVIDED: refusal(invalidArgument, "lease is provided"),
  OPERATIONS_TOO_MANY: refusal(invalidArgument, "too many operations in txn request"),
  KEY_DUPLICATE: refusal(invalidArgument, "duplicate key given in txn request"),
  API_VERSION_INVALID: refusal(invalidArgument, "invalid client api version"),
  SORT_OPTION_INVALID: refusal(invalidArgument, "invalid sort option"),
  REVISION_COMPACTED: refusal(outOfRange, "mvcc: required revision has been compacted"),
  REVISION_FUTURE: refusal(outOfRange, "mvcc: required revision is a future revision"),
  DEFRAGMENT_NO_ROOM: refusal(
    resourceExhausted,
    "defragmentation needs as much free disk space as the data in use: make room first",
  ),
  SPACE_EXCEEDED: refusal(resourceExhausted, "mvcc: database space exceeded"),

  LEASE_NOT_FOUND: refusal(notFound, "requested lease not found"),
  LEASE_EXISTS: refusal(failedPrecondition, "lease already exists"),
  LEASE_TTL_TOO_LARGE: refusal(outOfRange, "too large lease TTL"),
  /** The caller goes on with a two-phase commit. */
  LEASE_SHARED: refusal(unavailable, "shard: the lease's shards have changed; try again"),
  LEASE_ID_CLASH: refusal(
    failedPrecondition,
    "shard: two shards granted one lease id before they were upgraded; revoke one of the leases",
  ),
  LEASES_TOO_MANY: refusal(
    resourceExhausted,
    "the cluster has 1000000 leases: revoke some, or attach several keys to one lease",
  ),

  /** These two reject a watch at creation; the text goes into its response. */
  WATCH_RANGE_EMPTY: { status: invalidArgument, text: "mvcc: watcher range is empty" },
  WATCH_ID_DUPLICATE: {
    status: invalidArgument,
    text: "mvcc: duplicate watch ID provided on the WatchStream",
  },
  WATCH_CANCELLED: refusal(grpcStatus.cancelled, "watch canceled"),

  MEMBER_EXISTS: refusal(failedPrecondition, "member ID already exist"),
  PEER_URL_EXISTS: refusal(failedPrecondition, "Peer URLs already exists"),
  MEMBERS_STARTED_TOO_FEW: refusal(
    failedPrecondition,
    "re-configuration failed due to not enough started members",
  ),
  MEMBER_URLS_INVALID: refusal(invalidArgument, "given member URLs are invalid"),
  MEMBER_NOT_FOUND: refusal(notFound, "member not found"),
  MEMBER_NOT_LEARNER: refusal(failedPrecondition, "can only promote a learner member"),
  LEARNER_NOT_READY: refusal(
    failedPrecondition,
    "can only promote a learner member which is in sync with leader",
  ),
  LEARNERS_TOO_MANY: refusal(failedPrecondition, "too many learner members in cluster"),
  MEMBER_JOINING: refusal(unavailable, "member has not joined its cluster yet"),
  MEMBER_DATA_LOST: refusal(unavailable, "member has lost its data"),
  MEMBER_SUPERSEDED: refusal(unavailable, "member is left over from before a restore"),
  CLUSTER_ID_MISMATCH: refusal(failedPrecondition, "cluster ID mismatch"),

  REQUEST_TOO_LARGE: refusal(invalidArgument, "request is too large"),
  RESPONSE_TOO_LARGE: refusal(
    resourceExhausted,
    "response exceeds 1 GiB: read with a limit; what the request wrote has taken effect",
  ),
  SORT_TOO_LARGE: refusal(
    resourceExhausted,
    "too much to sort (500000 keys, or 128 MiB of values): read with a lower limit or sort by " +
      "key; what the request wrote has taken effect",
  ),
  STATE_REPLACED: refusal(unavailable, "member installed a snapshot before it could answer"),
  NAME_TOO_LONG: refusal(
    invalidArgument,
    "name, prefix, split key or URL is too long: use at most 4096 bytes",
  ),
  AUTH_RECORD_TOO_LARGE: refusal(
    resourceExhausted,
    "user or role would exceed 4 MiB: revoke some of its roles or permissions first",
  ),
  OPERATION_AMBIGUOUS: refusal(invalidArgument, "txn operation holds several requests: send one"),
  REQUESTS_TOO_MANY: refusal(resourceExhausted, "too many requests"),

  ROOT_USER_MISSING: refusal(failedPrecondition, "root user does not exist"),
  ROOT_ROLE_MISSING: refusal(failedPrecondition, "root user does not have root role"),
  USER_EXISTS: refusal(failedPrecondition, "user name already exists"),
  USER_EMPTY: refusal(invalidArgument, "user name is empty"),
  USER_NOT_FOUND: refusal(failedPrecondition, "user name not found"),
  ROLE_EXISTS: refusal(failedPrecondition, "role name already exists"),
  ROLE_NOT_FOUND: refusal(failedPrecondition, "role name not found"),
  ROLE_EMPTY: refusal(invalidArgument, "role name is empty"),
  AUTH_FAILED: refusal(invalidArgument, "authentication failed, invalid user ID or password"),
  PERMISSION_NOT_GIVEN: refusal(invalidArgument, "permission not given"),
  PERMISSION_DENIED: refusal(grpcStatus.permissionDenied, "permission denied"),
  ROLE_NOT_GRANTED: refusal(failedPrecondition, "role is not granted to the user"),
  PERMISSION_NOT_GRANTED: refusal(failedPrecondition, "permission is not granted to the role"),
  AUTH_NOT_ENABLED: refusal(failedPrecondition, "authentication is not enabled"),
  AUTH_TOKEN_INVALID: refusal(grpcStatus.unauthenticated, "invalid auth token"),
  AUTH_MANAGEMENT_INVALID: refusal(invalidArgument, "invalid auth management"),
  AUTH_REVISION_OLD: refusal(invalidArgument, "revision of auth store is old"),

  BULK_BATCH_MISSING: refusal(failedPrecondition, "bulk: the batch before this one is missing"),
  BULK_CLIENT_OLD: refusal(failedPrecondition, "bulk: client is forgotten, take a new number"),

  KEY_HELD: refusal(grpcStatus.aborted, "key is held by a transaction across clusters"),
  /** The cluster was down or restored, and the chain may have changed the key meanwhile. */
  CHAIN_BEHIND: refusal(unavailable, "cluster has not caught up with the chain"),
  KEY_IN_DOUBT: refusal(
    failedPrecondition,
    "key is locked by a cross-cluster transaction whose outcome is unknown or unreadable; " +
      "an administrator must resolve it (pyralog cluster in-doubt)",
  ),
  NOT_IN_DOUBT: refusal(notFound, "transaction is not in doubt in this cluster"),
  RESOLUTION_INVALID: refusal(invalidArgument, "resolution must be commit or abort"),
  WRITES_UNKNOWN: refusal(
    failedPrecondition,
    "the transaction's writes are unknown here; import the agent key that decrypts it, " +
      "or abort it and write its values by hand",
  ),
  COMMIT_DEFERRED: refusal(
    failedPrecondition,
    "transaction is committed; resolve the earlier in-doubt transactions to apply it",
  ),
  ACCOUNT_INVALID: refusal(invalidArgument, "an account of the chain has 20 bytes"),
  PRICE_INVALID: refusal(
    invalidArgument,
    "a price is a whole number from 1 to 2^128 - 1, and a shielded address of 64 bytes",
  ),

  ENGINE_UNSUPPORTED: refusal(failedPrecondition, 'not supported with cluster.engine = "etcd"'),
  /** For an external etcd; the detail tells the operator what to change. */
  ENGINE_REFUSED: refusal(failedPrecondition, "the external etcd refuses this node"),

  REPLICATION_OFF: refusal(
    failedPrecondition,
    "replica: this node does not replicate; it needs the built-in store and federation.laddr",
  ),
  REPLICA_INVALID: refusal(invalidArgument, "replica: invalid request"),
  REPLICA_NOT_FOUND: refusal(notFound, "replica: the prefix is not replicated; see replica list"),
  REPLICA_CONFLICT: refusal(failedPrecondition, "replica: the prefix cannot be replicated so"),
  REPLICA_NOT_EMPTY: refusal(failedPrecondition, "replica: this cluster has keys under the prefix"),
  REPLICA_NO_COPY: refusal(
    failedPrecondition,
    "replica: this cluster has no copy to promote; force the promotion of a passive one",
  ),
  REPLICA_NOT_SHARED: refusal(
    grpcStatus.permissionDenied,
    "replica: the home does not share the prefix with this cluster; run replica add there",
  ),
  REPLICA_QUOTA: refusal(resourceExhausted, "replica: the quota for peers is exceeded"),
  SHARDS_SPANNED: refusal(failedPrecondition, "shard: the request spans several shards"),
  SNAPSHOT_PARTIAL: refusal(
    failedPrecondition,
    "shard: upgrade all shards, or run pyralogd backup on a node of each. The snapshot would lack",
  ),
  SNAPSHOT_INTERRUPTED: refusal(
    unavailable,
    "shard: the snapshot was interrupted; take it again. It lost its connection to",
  ),
  REVISION_FLOOR_INVALID: refusal(
    invalidArgument,
    "shard: the header pyralog-revision-floor is a revision in decimal digits",
  ),
  SHARD_NOT_ROOT: refusal(failedPrecondition, "shard: users and roles are copied from the root"),
  SHARD_UNLISTED: refusal(
    failedPrecondition,
    "shard: the cluster is not in the shard map; connect to another shard, or run shard add",
  ),
  SHARD_INVALID: refusal(failedPrecondition, "shard: the map cannot be changed so"),
  SHARD_BUSY: refusal(failedPrecondition, "shard: another change is in progress"),
  SHARD_UNHEARD: refusal(unavailable, "shard: restored, and waiting for the newest shard map"),
  SHARD_KEYS_MISSING: refusal(failedPrecondition, "shard: the keys of a prefix are missing"),
  /** The detail names the shard that decides that transaction. */
  KEY_LOCKED: refusal(
    grpcStatus.aborted,
    "shard: a transaction across shards has locked a key, and waits for the shard that decides it",
  ),
  SHARD_TXN_ABORTED: refusal(
    grpcStatus.aborted,
    "shard: the transaction across shards took too long, and had no effect; try again",
  ),
  /** Not `unavailable`, which some clients retry. */
  SHARD_RESPONSE_LOST: refusal(
    grpcStatus.deadlineExceeded,
    "shard: the transaction is committed, but a shard's response is missing",
  ),
  SHARD_FULL: refusal(failedPrecondition, "shard: the quota would be exceeded"),
  SHARD_MOVE_FAILED: refusal(failedPrecondition, "shard: the move was cancelled"),
  REPLICA_SPANS_HOMES: refusal(failedPrecondition, "replica: the request spans several homes"),
  REPLICA_NOT_HOME: refusal(failedPrecondition, "replica: this call is not forwarded to the home"),
  REPLICA_LEASE: refusal(failedPrecondition, "replica: leases and locks do not span clusters"),
  REPLICA_REVISION: refusal(
    failedPrecondition,
    "replica: revisions are local to each cluster; compare a key's mod revision, version or " +
      "value, or send the transaction to the home",
  ),
  REPLICA_TYPE_WRONG: refusal(failedPrecondition, "replica: the key is of another type"),
  REPLICA_VALUE_INVALID: refusal(invalidArgument, "replica: the value does not fit the type"),
  REPLICA_WATCH_MOVED: refusal(
    failedPrecondition,
    "replica: the keys have moved to another home; read them again and start a new watch",
  ),
  /** These two mean that the request had no effect. */
  REPLICA_MOVING: refusal(unavailable, "replica: the prefix's home is moving; try again"),
  REPLICA_UNREACHABLE: refusal(unavailable, "replica: a cluster is unreachable"),
  /** Not `unavailable`, which some clients retry: the write may have been applied. */
  REPLICA_IN_DOUBT: refusal(
    grpcStatus.deadlineExceeded,
    "replica: the home did not answer, and may have applied the write",
  ),
  REPLICA_LAGGING: refusal(
    grpcStatus.deadlineExceeded,
    "replica: the home applied the write, but it has not arrived here; see replica status",
  ),
  REPLICA_RESPONSE_LOST: refusal(
    resourceExhausted,
    "replica: the response is too large to forward; what the request wrote has taken effect",
  ),
  /** Between clusters only. */
  REPLICA_EVICTED: refusal(failedPrecondition, "replica: evicted for being away too long"),
  REPLICA_SESSION_OLD: refusal(grpcStatus.aborted, "replica: the subscription must start again"),
  REPLICA_PEER_INVALID: refusal(grpcStatus.dataLoss, "replica: a peer broke the protocol"),

  TABLE_INVALID: refusal(invalidArgument, "table: invalid request"),
  TABLE_NOT_FOUND: refusal(notFound, "table: no table has this name"),
  TABLE_EXISTS: refusal(failedPrecondition, "table: a table has this name already"),
  TABLE_CHANGED: refusal(grpcStatus.aborted, "table: the definition changed meanwhile; try again"),
  TABLE_MISFIT: refusal(invalidArgument, "table: the value does not fit a strict table"),
  TABLES_TOO_MANY: refusal(resourceExhausted, "table: too many tables or indexes; drop some"),

  HISTORY_INVALID: refusal(invalidArgument, "history: invalid request"),
  HISTORY_NOT_FOUND: refusal(notFound, "history: no logged prefix holds this key"),
  HISTORY_KEY_UNKNOWN: refusal(notFound, "history: the log has no entry of this key"),
  HISTORY_OVERLAPS: refusal(failedPrecondition, "history: the prefix overlaps a logged one"),
  HISTORY_SPLIT: refusal(failedPrecondition, "history: a logged prefix must be on one shard"),
  HISTORY_DELETION_LARGE: refusal(
    invalidArgument,
    "history: the request deletes too many logged keys",
  ),
  HISTORY_LEASE_FULL: refusal(failedPrecondition, "history: too many logged keys for one lease"),
  HISTORY_TOO_SHORT: refusal(grpcStatus.outOfRange, "history: the log is too short"),

  ID_KIND_UNKNOWN: refusal(invalidArgument, "unknown kind of id"),
  ID_COUNT_INVALID: refusal(invalidArgument, "invalid count of ids"),
  IDS_EXHAUSTED: refusal(resourceExhausted, "no ids are left"),

  /** A write with its conditions has to stay within one partition. */
  PARTITIONS_SEVERAL: refusal(failedPrecondition, "write touches keys of several partitions"),
  PARTITION_EXISTS: refusal(failedPrecondition, "a partition begins with this key already"),
  PARTITION_NOT_FOUND: refusal(notFound, "partition not found"),
  PARTITIONS_TOO_MANY: refusal(resourceExhausted, "too many partitions"),
  /** Another group now has the partition. The write was not applied and can be retried. */
  PARTITION_MOVED: refusal(unavailable, "partition has moved"),

  FEATURE_LEVEL_LOW: refusal(
    failedPrecondition,
    "the cluster's feature level is too low; upgrade or remove the remaining members",
  ),

  NO_LEADER: refusal(unavailable, "no leader"),
  NOT_LEADER: refusal(failedPrecondition, "not leader"),
  LEADER_CHANGED: refusal(unavailable, "leader changed"),
  NOT_CAPABLE: refusal(failedPrecondition, "not capable"),
  STOPPED: refusal(unavailable, "server stopped"),
  TIMEOUT: refusal(unavailable, "request timed out"),
  TIMEOUT_LEADER_FAILED: refusal(
    unavailable,
    "request timed out, possibly due to previous leader failure",
  ),
  TIMEOUT_CONNECTION_LOST: refusal(
    unavailable,
    "request timed out, possibly due to connection lost",
  ),
  TIMEOUT_APPLYING: refusal(
    unavailable,
    "request timed out, waiting for the applied index took too long",
  ),
  UNHEALTHY: refusal(unavailable, "unhealthy cluster"),
  CORRUPT: refusal(grpcStatus.dataLoss, "corrupt cluster"),
  LEARNER_UNSUPPORTED: refusal(failedPrecondition, "rpc not supported for learner"),
  TRANSFEREE_BAD: refusal(failedPrecondition, "bad leader transferee"),

  DOWNGRADE_VERSION_MALFORMED: refusal(invalidArgument, "wrong downgrade target version format"),
  DOWNGRADE_VERSION_INVALID: refusal(invalidArgument, "invalid downgrade target version"),
  DOWNGRADE_VERSION_UNKNOWN: refusal(
    failedPrecondition,
    "cluster version not found during downgrade",
  ),
  DOWNGRADE_IN_PROCESS: refusal(failedPrecondition, "cluster has a downgrade job in progress"),
  DOWNGRADE_NOT_IN_PROCESS: refusal(failedPrecondition, "no inflight downgrade job"),

  CANCELLED: refusal(grpcStatus.cancelled, "request canceled"),
  DEADLINE_EXCEEDED: refusal(grpcStatus.deadlineExceeded, "context deadline exceeded"),
} as const satisfies Readonly<Record<string, Refusal>>;

export type ClusterErrorCode = keyof typeof refusals;

/** A refusal as etcd's clients see it: `status` is gRPC's number, `message` etcd's exact text. */
export class ClusterError extends ChainError<ClusterErrorCode> {
  readonly status: number;
  /** Appended to the text. Only for errors that etcd does not have. */
  readonly detail: string;

  constructor(code: ClusterErrorCode, detail = "") {
    const { status, text } = refusals[code];
    super({ code, message: detail === "" ? text : `${text}: ${detail}` });
    this.detail = detail;
    this.status = status;
  }
}

/** Lets code that maps the errors check that it covers them all. */
export function clusterErrorCodes(): readonly ClusterErrorCode[] {
  const codes: readonly string[] = Object.keys(refusals);
  return codes.filter((code): code is ClusterErrorCode => code in refusals);
}
