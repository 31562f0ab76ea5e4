/** The cluster as the API sees it. Any member serves any request, by way of the leader. */
import type { Result } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import type { ClusterError, Outcome } from "#cluster/mvcc";
import type { KeyValueMachine } from "./machine.ts";

export interface ClusterBackend {
  /** For reads and watches only: all changes go through the log. */
  readonly machine: KeyValueMachine;
  /** Set while this member must answer no request: it lacks its data, or is fenced. */
  readonly outOfService?: ClusterError | undefined;
  /** Appends the request to the cluster's log and resolves with the result of applying it here. */
  propose(request: Partial<etcd.InternalRaftRequest>): Promise<Result<Outcome, ClusterError>>;
  /**
   * Resolves when this member has applied everything committed before the call, including any
   * decision of the chain about the keys in `read`. @throws ClusterError without a leader, or if
   * catching up takes too long.
   */
  readBarrier(read?: Pick<Partial<etcd.InternalRaftRequest>, "range" | "txn">): Promise<void>;
  header(): ClusterHeader;
  status(): ClusterStatus;
  /** Renews a lease. Resolves with its TTL in seconds, or 0 if it is gone. @throws ClusterError */
  keepAlive(leaseId: bigint): Promise<bigint>;
  /** Remaining and granted seconds; `ttl` is −1 if the lease is gone. @throws ClusterError */
  timeToLive(leaseId: bigint): Promise<{ readonly ttl: bigint; readonly granted: bigint }>;
  /**
   * Allocates `count` consecutive unique ids and resolves with the first. A timestamp exceeds every
   * id allocated before the call. @throws ClusterError
   */
  allocateIds(asked: { readonly kind: number; readonly count: number }): Promise<bigint>;
  members(): readonly etcd.Member[];
  /** Resolves once the new configuration is in force. */
  changeMembers(change: MemberChange): Promise<Result<MembersChanged, ClusterError>>;
  /** Resolves once the member leads. @throws ClusterError */
  moveLeader(target: bigint): Promise<void>;
  /** Resolves when compacted versions are removed. Absent if the caller may call `clean`. */
  cleaned?(): Promise<void>;
  defragment(): Promise<void>;
  /**
   * Streams the machine's state for a backup. Clients accept only lengths that are a multiple of
   * 512, so it is padded with zeros, and a reader must detect the real end.
   */
  snapshot(): AsyncIterable<Uint8Array>;
  /** The same as table entries in key order, for a snapshot of all shards. */
  savedEntries?(): AsyncIterable<readonly [Uint8Array, Uint8Array], void>;
  /** Whether a read has met a damaged table here: a corruption alarm of this member alone. */
  readonly damage?: { readonly isFound: boolean; disarm(): void };
  /** Holds a bulk batch of so many puts back until it would not delay other clients for long. */
  readonly pacing?: {
    admit<Value>(puts: number, propose: (prepared: () => void) => Promise<Value>): Promise<Value>;
  };
  /** Resolves when the members have cached what the batch needs, or have had their time for it. */
  readonly readAhead?: { prepare(batch: etcd.BulkBatch): Promise<void> };
  /** Absent if the cluster cannot be partitioned. */
  readonly partitions?: PartitionControl;
  /** The feature levels of the members' releases, where the cluster has a list of members. */
  readonly levels?: { list(): etcd.FeatureStatus["members"] };
}

export interface PartitionControl {
  /** Sorted by first key. */
  list(): readonly etcd.Partition[];
  /** Moves the keys from `key` on into a new partition. @throws ClusterError */
  split(key: Uint8Array): Promise<etcd.Partition>;
  /** Resolves once the member leads that partition. @throws ClusterError */
  moveLeader(partition: number, target: bigint): Promise<void>;
}

export interface ClusterHeader {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  readonly raftTerm: bigint;
}

export interface ClusterStatus {
  /** Zero if unknown. */
  readonly leader: bigint;
  readonly raftIndex: bigint;
  readonly raftAppliedIndex: bigint;
  readonly isLearner: boolean;
  /** The data size at which writes that add data are refused. */
  readonly quotaBytes: bigint;
}

export type MemberChange =
  | { readonly kind: "add"; readonly peerUrls: readonly string[]; readonly isLearner: boolean }
  | { readonly kind: "remove"; readonly id: bigint }
  | { readonly kind: "update"; readonly id: bigint; readonly peerUrls: readonly string[] }
  | { readonly kind: "promote"; readonly id: bigint };

export interface MembersChanged {
  /** The member that was added, changed or removed. */
  readonly member: etcd.Member;
  readonly members: readonly etcd.Member[];
}
