/** Heights that a cluster has not followed, and whose blocks its node does not have. */
import type { etcd } from "@pyralog/chain/codec";

export interface Gap {
  /** The last height that the cluster has followed. */
  readonly after: bigint;
  readonly through: bigint;
  /** The transactions that the cluster has prepared. */
  readonly ids: readonly bigint[];
}

/** What the chain's state says about a gap. Outcomes that follow it are left out. */
export interface Recalled {
  readonly outcomes: readonly etcd.ChainOutcome[];
  /** Prepared transactions of which the state has no record. Their outcome is unknown. */
  readonly forgotten: readonly bigint[];
  /** Transactions submitted in the gap that the cluster voted for, and that were not aborted. */
  readonly missed: readonly Pick<etcd.ChainPart, "id" | "account">[];
  /** Whether the state still has every transaction that was submitted in the gap. */
  readonly isComplete: boolean;
}
