/**
 * One operator's settings, read once and frozen. Sections and keys are CometBFT's where it has
 * them; durations are milliseconds. Chain-wide parameters are in genesis.
 */
import type { Address } from "@pyralog/chain/types";
import type { GasPrices } from "@pyralog/chain/execution";
import type { StampPolicy } from "@pyralog/chain/stamps";
import type { BackupConfig } from "./backup-settings.ts";
import type { BootstrapConfig } from "./bootstrap/bootstrap-settings.ts";
import type { ChainConfig } from "./chain/chain-settings.ts";
import type { LogFormat, PeerAddress, TcpAddress } from "./values.ts";
import type { FederationConfig, Mode } from "./federation-settings.ts";
import type { ExplorerConfig } from "./explorer-settings.ts";
import type { SqlConfig } from "./listeners/sql-settings.ts";
import type { CosmosConfig } from "./listeners/cosmos-settings.ts";
import type { HomePaths } from "./home.ts";
import type { SnapshotsConfig, StateSyncConfig } from "./state-sync-settings.ts";
import type { RollupConfig } from "./rollup-settings.ts";

export interface Config {
  readonly paths: HomePaths;
  /** The origin, `command line` or `environment`, of each setting that is not from a file. */
  readonly origins: Readonly<Record<string, string>>;
  readonly general: GeneralConfig;
  readonly chain: ChainConfig;
  readonly rpc: RpcConfig;
  readonly ethereum: EthereumConfig;
  readonly cosmos: CosmosConfig;
  readonly explorer: ExplorerConfig;
  readonly p2p: P2pConfig;
  readonly mempool: MempoolConfig;
  readonly consensus: ConsensusConfig;
  readonly cluster: ClusterConfig;
  readonly federation: FederationConfig;
  readonly sql: SqlConfig;
  readonly backup: BackupConfig;
  readonly rollup: RollupConfig;
  readonly instrumentation: InstrumentationConfig;
  readonly app: AppConfig;
  readonly state: StateConfig;
  readonly stateSync: StateSyncConfig;
  readonly snapshots: SnapshotsConfig;
}

export interface GeneralConfig {
  readonly moniker: string;
  readonly mode: Mode;
  /** `info`, or levels per module: `consensus:debug,*:info`. */
  readonly logLevels: string;
  /** `auto`: plain text on a terminal, JSON elsewhere. */
  readonly logFormat: LogFormat;
  /** Empty if the keys are not encrypted, or systemd passes their password. */
  readonly keyPasswordFile: string;
}

export interface RpcConfig {
  readonly listen: TcpAddress;
  /** Names, besides the loopback's own, under which a loopback listener may be addressed. */
  readonly hostNames: readonly string[];
  readonly corsAllowedOrigins: readonly string[];
  readonly websocketAllowedOrigins: readonly string[];
  readonly subscriptionClientsMax: number;
  readonly subscriptionsPerClientMax: number;
  readonly broadcastCommitTimeoutMs: number;
  readonly batchRequestsMax: number;
  readonly bodyBytesMax: number;
  readonly stamps: StampPolicy;
}

export interface EthereumConfig {
  /** Undefined if the Ethereum JSON-RPC is off. */
  readonly listen: TcpAddress | undefined;
  /** Names, besides the loopback's own, under which a loopback listener may be addressed. */
  readonly hostNames: readonly string[];
  readonly corsAllowedOrigins: readonly string[];
  readonly websocketAllowedOrigins: readonly string[];
  readonly batchRequestsMax: number;
  readonly bodyBytesMax: number;
}

export interface P2pConfig {
  readonly listen: TcpAddress;
  /** The address advertised to peers, if it differs from `listen`. */
  readonly external: TcpAddress | undefined;
  readonly persistentPeers: readonly PeerAddress[];
  readonly inboundPeersMax: number;
  readonly outboundPeersMax: number;
  /** Whether the node is advertised as a peer, and dials those that discovery finds. */
  readonly pex: boolean;
}

export interface MempoolConfig {
  readonly txsMax: number;
  readonly bytesMax: number;
  readonly txBytesMax: number;
  readonly cacheSize: number;
  readonly txsPerSenderMax: number;
  readonly recheck: boolean;
}

export interface ConsensusConfig {
  readonly proposeTimeoutMs: number;
  readonly proposeTimeoutDeltaMs: number;
  readonly prevoteTimeoutMs: number;
  readonly prevoteTimeoutDeltaMs: number;
  readonly precommitTimeoutMs: number;
  readonly precommitTimeoutDeltaMs: number;
  /** How long a decided height waits for late precommits before the next one begins. */
  readonly commitTimeoutMs: number;
  readonly miningAddress: Address | undefined;
}

export interface ClusterConfig {
  /** Whether the cluster's own nodes or an external etcd store its data. */
  readonly engine: "embedded" | "etcd";
  readonly etcd: EtcdConfig;
  readonly bootstrap: BootstrapConfig;
  /** Undefined if this node stores no cluster data. */
  readonly listen: TcpAddress | undefined;
  readonly peerListen: TcpAddress;
  /** Empty for a single-node cluster. */
  readonly members: readonly PeerAddress[];
  readonly joins: boolean;
  /** Members connect only if their tokens match. Empty means the chain id. */
  readonly token: string;
  /** Zero for a share of the disk. */
  readonly quotaBytes: number;
  readonly cacheBytes: number;
  /** The cluster's operator address; empty to look it up in the chain's registry. */
  readonly operator: string;
  /** Limits on cross-cluster transactions: the furthest deadline, and locked keys per account. */
  readonly deadlineHeightsMax: number;
  readonly accountKeysMax: number;
  readonly anchorIntervalMs: number;
  /** The client URLs shown in the member list; derived from `listen` if empty. */
  readonly clientUrls: readonly string[];
  /** Names under which the data port answers HTTP requests, besides its own. */
  readonly hostNames: readonly string[];
  /** Empty if clients connect without TLS. */
  readonly certFile: string;
  readonly keyFile: string;
  readonly clientCaFile: string;
}

/** Used only by the `etcd` engine. */
export interface EtcdConfig {
  /** `http://HOST:PORT` or `https://HOST:PORT`. */
  readonly endpoints: readonly string[];
  /** The prefix of the node's own keys in etcd. */
  readonly prefix: string;
  readonly idsListen: TcpAddress | undefined;
  /** The data port, which proxies etcd and enforces locks. */
  readonly proxyListen: TcpAddress | undefined;
  /** As etcd's own `--max-txn-ops` and `--max-request-bytes`. */
  readonly txnOpsMax: number;
  readonly requestBytesMax: number;
  /** The sign record's key prefix and etcd user, for failover. */
  readonly signPrefix: string;
  readonly signUser: string;
  readonly signPasswordFile: string;
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
  readonly user: string;
  readonly passwordFile: string;
}

export interface InstrumentationConfig {
  readonly prometheus: boolean;
  readonly listen: TcpAddress;
  readonly namespace: string;
}

export interface AppConfig {
  /** Empty means no local minimum. */
  readonly gasPricesMin: GasPrices;
  /** Blocks kept below the newest; 0 keeps all. */
  readonly blocksKeptMin: number;
}

export interface StateConfig {
  /** How many recent heights of state can be queried and proven. */
  readonly versionsMax: number;
}
