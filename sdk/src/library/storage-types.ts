/** The types of storage deals. Amounts are in apyr. */
import type { Id, Sending } from "#actions";
import type { Receipt } from "#tx";
import type { CommitRequest } from "./commitment-types.ts";

export interface StorageDeal {
  readonly id: bigint;
  /** As `pyralog storage status` names it, such as `offered`, `active` or `completed`. */
  readonly status: string;
  readonly owner: string;
  /** The operator of the cluster that stores the replica. */
  readonly provider: string;
  readonly pay: bigint;
  readonly collateral: bigint;
  readonly earned: bigint;
  readonly audits: number;
  readonly periodSeconds: number;
  readonly passed: number;
  readonly missed: number;
  readonly bytes: number;
  /** Undefined until the provider accepts. */
  readonly endsAt: Date | undefined;
}

/** A cluster's data port. */
export type ClusterAccess = Pick<
  CommitRequest,
  "endpoint" | "user" | "caFile" | "certFile" | "keyFile"
>;

interface Transfer extends Sending, ClusterAccess {
  /** Receives progress and warnings. */
  readonly say?: (line: string) => void;
}

export interface DealOffer extends Transfer {
  readonly prefix: string;
  /** A cluster's name, or its operator's address. */
  readonly provider: string;
  readonly pay: bigint;
  /** Defaults to the pay. */
  readonly collateral?: bigint;
  readonly seconds: number;
  /** The time between audits. */
  readonly periodSeconds?: number;
  /** An RPC URL of this cluster that others can reach. Defaults to the client's. */
  readonly url?: string;
}

/** The calls that take a cluster run only in Node, and `from` cannot be a wallet extension. */
export interface Storage {
  /** Those of one owner or provider, or all. */
  deals(address?: string): Promise<readonly StorageDeal[]>;
  deal(id: Id): Promise<StorageDeal>;
  /** Withdraws an offer that is not accepted yet. */
  cancel(request: Sending & { readonly id: Id }): Promise<Receipt>;
  /** Encrypts the records under a prefix, and offers them to a provider. */
  offer(
    request: DealOffer,
  ): Promise<
    Receipt & { readonly id: bigint; readonly records: number; readonly revision: bigint }
  >;
  /** Stores the replica in the provider's cluster, and locks the collateral. */
  accept(
    request: Transfer & Pick<DealOffer, "url"> & { readonly id: Id; readonly source?: string },
  ): Promise<Receipt>;
  /** Verifies the replica, and writes its records. Nothing is signed. */
  restore(
    request: Omit<Transfer, "memo" | "confirm"> & {
      readonly id: Id;
      readonly source?: string;
      readonly into?: string;
      readonly overwrite?: boolean;
    },
  ): Promise<{ readonly prefix: string; readonly records: number }>;
  /** Deletes what the account's deals no longer need in a cluster. Returns the number of keys. */
  clean(request: Pick<Sending, "from"> & ClusterAccess): Promise<number>;
}
