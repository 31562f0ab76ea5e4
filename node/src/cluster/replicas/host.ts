import type { Result, Work } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import type {
  Answer,
  ClusterError,
  KeyRange,
  Keyspace,
  MachineStore,
  StoredMap,
} from "#cluster/mvcc";

/** The services that the state machine provides to the replicas. */
export interface Host {
  readonly keyspace: Keyspace;
  readonly store: MachineStore;
  readonly map: StoredMap;
  readonly level: () => number;
  /** Whether clients read an external etcd, of which the keyspace is a mirror. */
  readonly isExternal: boolean;
  /** A shard other than the root replaces its users with a copy. */
  readonly users: { replace(snapshot: Uint8Array): void };
  /** Checks alarms, the user's permissions, and locks. */
  readonly refusalOf: (request: Partial<etcd.InternalRaftRequest>) => ClusterError | undefined;
  /** Applies a client's write, with all checks, and leaves its revision open. */
  readonly answer: (
    request: Partial<etcd.InternalRaftRequest>,
  ) => Work<Result<Answer, ClusterError>>;
  /** Ends the open revision and notifies the watches. */
  readonly endRevision: () => void;
  /** Whether a cross-cluster transaction locks, or may lock, a key of the range. */
  readonly lockOf: (range: KeyRange) => ClusterError | undefined;
  /** Whether a prefix is logged. */
  readonly hasHistory: () => boolean;
  /** Wakes all watches: their keys may now be served elsewhere. */
  readonly wakeWatches: () => void;
}
