import type { Result, Work } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import type { Auth } from "#cluster/auth";
import type { LogMoves } from "#cluster/history";
import type { ClusterError, SnapshotReads } from "#cluster/mvcc";
import type { Host, Replicas } from "#cluster/replicas";
import type { ChainVote } from "./commit/messages.ts";
import type { Reservations } from "./reservations.ts";

/** Names the part that a log entry, or a call between shards, is for. Stored in the log. */
export type ShardTopic =
  | "reads"
  | "commit"
  | "moves"
  | "leases"
  | "users"
  | "bulk"
  | "crdt"
  | "backup"
  | "history";

/** The services that the state machine provides to the parts. */
export interface ShardHost extends Host {
  readonly replicas: Replicas;
  readonly reservations: Reservations;
  readonly reads: SnapshotReads;
  readonly auth: Pick<Auth, "isEnabled" | "revision" | "access">;
  /** The index of the entry that is being applied. */
  readonly appliedIndex: () => number;
  readonly logs: LogMoves;
  /** Does the long part of `refusalOf` ahead, in steps. */
  readonly prepareCheck: (request: Partial<etcd.InternalRaftRequest>) => Work<void>;
  /** The state of cross-cluster transactions. */
  readonly across: Pick<Host, "lockOf"> & {
    isVoting(id: bigint): boolean;
    vote(vote: ChainVote): void;
    applied(id: bigint): void;
    /** Deletes the keys of ended leases that are no longer locked, in a revision of its own. */
    deleteUnleased(): void;
  };
}

/** The state behind one topic. It is kept in the host's `store` or `map`. */
export interface ShardPart {
  /**
   * The value goes to the proposer. The machine ends a revision that is left open.
   * @yields within long work
   */
  apply(body: Uint8Array, entry: etcd.InternalRaftRequest): Work<Result<Uint8Array, ClusterError>>;
  /** Called when the machine has been loaded from its table. */
  loaded?(): void;
  /** Called before the store is saved, for state that is encoded late. */
  save?(): void;
}
