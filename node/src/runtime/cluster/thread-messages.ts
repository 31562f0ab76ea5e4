/** Messages between a node and its cluster's thread. All are copied. */
import { ChainError, type Facts } from "@pyralog/chain/base";
import type { ClusterConfig, Config, EtcdAccess, SqlConfig } from "#config";
import { EtcdError, type EtcdErrorCode } from "#cluster/external-etcd";
import type { LinkConditions, LogOptions } from "#io";
import { PortError, type Discovered, type NodeAddress, type PortErrorCode } from "#ports";
import { StorageError } from "#storage";
import type { ChainCall, ChainRequest } from "#federation/cross-cluster";
import type { ClusterView } from "#failover";
import type { ClusterDescription } from "./describe-cluster.ts";
import type { AnchorAnswer, AnchorRequest } from "./thread-anchors.ts";
import type { FederationOrder } from "../federation/federation-order.ts";
import type { ReadAnswer, ReadCall } from "../storage/cluster-reader.ts";

export interface ClusterOrder {
  readonly config: ClusterConfig;
  readonly sql: SqlConfig;
  readonly backup: Pick<Config, "backup" | "cluster" | "general" | "paths">;
  /** Set if an external etcd keeps the data. */
  readonly etcd: EtcdAccess | undefined;
  readonly federation: FederationOrder;
  /** Empty for a node without a chain. */
  readonly chainId: string;
  readonly initialHeight: bigint;
  readonly moniker: string;
  /** This node's p2p address on the chain's network. */
  readonly address: string;
  readonly directory: string;
  /** The directory of the node key and the membership file. */
  readonly configDirectory: string;
  /** The ed25519 seed of the node key. */
  readonly secretKey: Uint8Array;
  /** The X25519 secrets of the cluster's agent, retired ones too; none without an agent. */
  readonly encryptionKeys: readonly Uint8Array[];
  readonly log: LogOptions;
  readonly links: LinkConditions;
}

export type ClusterCall =
  | { readonly kind: "stop" }
  | { readonly kind: "describe" }
  | { readonly kind: "links"; readonly conditions: LinkConditions }
  | ReadCall
  | AnchorAnswer
  | ChainCall;

export type ClusterEvent =
  | { readonly kind: "open" }
  | { readonly kind: "described"; readonly description: ClusterDescription }
  | { readonly kind: "metrics"; readonly text: string }
  | { readonly kind: "peers"; readonly discovered: Discovered }
  | { readonly kind: "members"; readonly view: ClusterView; readonly peers: readonly NodeAddress[] }
  | { readonly kind: "failed"; readonly error: PortableError }
  | ReadAnswer
  | AnchorRequest
  | ChainRequest;

/** An error in a form that survives passing between threads. */
export interface PortableError {
  readonly message: string;
  readonly stack: string;
  readonly port?: { readonly code: PortErrorCode; readonly facts: Facts };
  readonly etcd?: { readonly code: EtcdErrorCode; readonly facts: Facts };
  readonly isDamage?: boolean;
}

export function portableFrom(error: unknown): PortableError {
  const { message, stack = "" } = error instanceof Error ? error : new Error(String(error));
  if (error instanceof PortError) {
    return { message, stack, port: { code: error.code, facts: error.facts } };
  }
  if (error instanceof EtcdError) {
    return { message, stack, etcd: { code: error.code, facts: error.facts } };
  }
  return { message, stack, isDamage: error instanceof StorageError };
}

export function errorFromPortable({ message, stack, port, etcd, isDamage }: PortableError): Error {
  if (isDamage === true || port?.code === "TABLE_CORRUPT") {
    return new ChainError({ code: "CLUSTER_DAMAGED", message });
  }
  if (port !== undefined) return new PortError({ ...port, message });
  if (etcd !== undefined) return new EtcdError({ ...etcd, message });
  const error = new ChainError({ code: "CLUSTER_FAILED", message });
  error.stack = stack;
  return error;
}
