/** `network.json`, through which the wallet finds nodes and subcommands find the supervisor. */
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Mode } from "@pyralog/node/config";

export interface NetworkNode {
  readonly name: string;
  readonly home: string;
  /** Null while the node is stopped. */
  readonly pid: number | null;
  /** The process ids of the programs that run beside it, such as `cometbft`. */
  readonly programs?: Readonly<Record<string, number>>;
  readonly rpc: string;
  readonly p2p: number;
  readonly metrics: string;
  /** Where clients of the data connect, as `etcdctl --endpoints` takes it: `host:port`. */
  readonly etcd: string;
  /** The members of an external etcd, if one keeps the data. */
  readonly etcdEndpoints?: string;
  /** Ethereum's JSON-RPC; absent where an earlier version wrote the file. */
  readonly ethereum?: string;
  /** The Cosmos REST URL and gRPC `HOST:PORT`; absent in files of earlier versions. */
  readonly rest?: string;
  readonly grpc?: string;
  /** The URL for PostgreSQL's clients; absent with an external etcd, and in earlier versions. */
  readonly postgres?: string;
  /** The explorer's URL; absent where an earlier version wrote the file. */
  readonly explorer?: string;
  /** `NODE_ID@HOST:PORT` as a seed; absent where an earlier version wrote the file. */
  readonly federation?: string;
}

export interface NetworkCluster {
  readonly name: string;
  /** The operator's address. */
  readonly operator: string;
  readonly nodes: readonly NetworkNode[];
}

interface NetworkAccount {
  readonly name: string;
  readonly address: string;
  readonly hex: string;
}

export interface NetworkFile {
  /** Defaults to `network`. In the other modes, the chain's fields are empty. */
  readonly mode?: Mode;
  readonly chainId: string;
  readonly prefix: string;
  readonly denom: string;
  readonly basePort: number;
  /** The supervisor's pid (null while stopped), and its control socket. */
  readonly pid: number | null;
  readonly control: string;
  /** Initial machines per cluster; absent, meaning one, in files of earlier versions. */
  readonly nodesPerCluster?: number;
  readonly clusters: readonly NetworkCluster[];
  /** The shards of c0 besides itself; absent if there are none. */
  readonly shards?: readonly NetworkCluster[];
  readonly accounts: readonly NetworkAccount[];
}

export function hasChain({ mode = "network" }: Pick<NetworkFile, "mode">): boolean {
  return mode === "network";
}

export function networkPath(home: string): string {
  return join(home, "network.json");
}

/** Returns undefined if the home has no network. */
export function loadNetworkFile(home: string): NetworkFile | undefined {
  const path = networkPath(home);
  if (!existsSync(path)) return undefined;
  const json: unknown = JSON.parse(readFileSync(path, "utf8"));
  return isNetworkFile(json) ? json : undefined;
}

/** Writes atomically, so a concurrent reader sees the old file or the new one. */
export function saveNetworkFile(home: string, network: NetworkFile): void {
  const path = networkPath(home);
  writeFileSync(`${path}.new`, `${JSON.stringify(network, undefined, 2)}\n`);
  renameSync(`${path}.new`, path);
}

function isNetworkFile(json: unknown): json is NetworkFile {
  return (
    typeof json === "object" &&
    json !== null &&
    "chainId" in json &&
    typeof json.chainId === "string" &&
    "basePort" in json &&
    typeof json.basePort === "number" &&
    "clusters" in json &&
    Array.isArray(json.clusters) &&
    "accounts" in json &&
    Array.isArray(json.accounts)
  );
}
