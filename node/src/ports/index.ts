/**
 * Interfaces to the outside world. `node/io` implements them over files, RocksDB, libp2p and the
 * system clock; the simulator implements them in memory, from one seed. A failing port throws a
 * `PortError`, and the node then stops rather than retry.
 */
import { ChainError } from "@pyralog/chain/base";
import type { Discovered, NodeAddress } from "./peer-network.ts";

/**
 * - `DISK_FULL`: no space left.
 * - `DISK_FAILED`: a read, write or sync failed; what was not synced must be taken as lost.
 * - `TABLE_CORRUPT`: the table's files are corrupt.
 * - `CLOSED`: the port was used after it was closed.
 * - `LOCKED`: the table is open already, here or in another process.
 * - `ENGINE_MISSING`: the storage engine's binary for this machine is not installed.
 * - `ENGINE_UNAVAILABLE`: the external consensus engine did not answer; the node keeps running.
 * - `PROOFS_UNCHECKED`: the proof-verifying processes keep dying.
 * - `PROOF_KEY_MISSING`: the chain's proofs need a verification key that this version lacks.
 * - `LISTEN_FAILED`: the address cannot be listened on; most often another process has the port.
 */
export type PortErrorCode =
  | "DISK_FULL"
  | "DISK_FAILED"
  | "TABLE_CORRUPT"
  | "CLOSED"
  | "LOCKED"
  | "ENGINE_MISSING"
  | "ENGINE_UNAVAILABLE"
  | "PROOFS_UNCHECKED"
  | "PROOF_KEY_MISSING"
  | "LISTEN_FAILED";

export class PortError extends ChainError<PortErrorCode> {}

/** A directory of append-mostly files. Paths are relative, with `/`. */
export interface Disk {
  /** Names of the files in a directory, in byte order; empty where there is no directory. */
  list(directory: string): Promise<readonly string[]>;
  /** Opens a file, creating it and its directories where missing. */
  open(path: string): Promise<DiskFile>;
  /** Deletes the file; the directory entry is synced before this resolves. */
  remove(path: string): Promise<void>;
  /** Replaces a whole small file atomically and durably (write aside, sync, rename, sync). */
  replace(path: string, bytes: Uint8Array): Promise<void>;
  /** The whole file, or undefined if it does not exist. */
  read(path: string): Promise<Uint8Array | undefined>;
}

export interface DiskFile {
  size(): Promise<number>;
  /** Fewer bytes than asked for only where the file ends. */
  read(range: { readonly offset: number; readonly length: number }): Promise<Uint8Array>;
  write(offset: number, bytes: Uint8Array): Promise<void>;
  truncate(length: number): Promise<void>;
  /** Resolves when everything written before the call survives a power cut. */
  sync(): Promise<void>;
  close(): Promise<void>;
}

export interface TableWrite {
  readonly key: Uint8Array;
  /** An absent value deletes the key. */
  readonly value?: Uint8Array;
}

export interface KeyRange {
  /** Inclusive. */
  readonly from: Uint8Array;
  /** Exclusive; without it, to the end. */
  readonly to?: Uint8Array;
  readonly reverse?: boolean;
  readonly limit?: number;
}

/**
 * An ordered table of bytes. Its one kind of write is an atomic, synced batch (ARCHITECTURE.md,
 * "What is synced before what").
 */
export interface Table {
  getSync(key: Uint8Array): Uint8Array | undefined;
  /** Like `getSync` without its copy: the next call to any table may overwrite the result. */
  borrowSync?(key: Uint8Array): Uint8Array | undefined;
  get(key: Uint8Array): Promise<Uint8Array | undefined>;
  /** Like `get` for each key, on one other thread. The values may share their memory. */
  getMany?(keys: readonly Uint8Array[]): Promise<readonly (Uint8Array | undefined)[]>;
  /** Entries in byte order, from a snapshot taken at the first step. */
  scan(range: KeyRange): AsyncIterable<readonly [Uint8Array, Uint8Array]>;
  /** The same at once, for a range with a small limit. A cluster's table must have it. */
  scanSync?(range: KeyRange): readonly (readonly [Uint8Array, Uint8Array])[];
  write(batch: readonly TableWrite[]): Promise<void>;
  /** Frees the disk space of deleted and overwritten entries. Absent if the table wastes none. */
  defragment?(): Promise<void>;
  /** Whether the engine will soon slow all writes down, because its merging has fallen behind. */
  readonly isCongested?: boolean;
  close(): Promise<void>;
}

export interface Clock {
  /** Wall-clock time in nanoseconds since the Unix epoch. */
  now(): bigint;
  /** Milliseconds that never go backwards; for measuring only. */
  monotonicMs(): number;
}

export interface Timers {
  /** Calls back once after the delay, unless cancelled by the returned function. */
  after(delayMs: number, callback: () => void): () => void;
  /** Yields to the event loop for one turn. */
  pause(): Promise<void>;
}

export interface Entropy {
  bytes(length: number): Uint8Array;
}

export interface ProofClaim {
  /** The verification key's hash, in hexadecimal. */
  readonly key: string;
  /** The verification key's file; absent on a chain without the key registry. */
  readonly keyFile?: Uint8Array | undefined;
  readonly inputs: readonly bigint[];
  readonly proof: Uint8Array;
}

/** Verifies proofs in parallel, off the event loop. */
export interface ProofChecker {
  /**
   * Returns one result per claim, in order. A block's proofs have priority over the mempool's.
   * @throws PortError `PROOFS_UNCHECKED`, `PROOF_KEY_MISSING`, which do not mean invalid
   */
  check(claims: readonly ProofClaim[], isFor: "block" | "pool"): Promise<readonly boolean[]>;
}

/** What kind of stream a message travels on; each has its own limits and its own queue. */
export type Channel = "consensus" | "transactions" | "sync" | "evidence";

/**
 * The largest message each channel carries; both ends refuse more. Consensus: a block part and its
 * proof, or a vote with its extension. Transactions: a batch. Sync: a block and its commit.
 * Evidence: some dozens of pieces.
 */
export const messageBytesMax: Readonly<Record<Channel, number>> = {
  consensus: 1280 * 1024,
  transactions: 1536 * 1024,
  sync: 24 * 1024 * 1024,
  evidence: 256 * 1024,
};

/** The other end, by its node id (libp2p peer id as text). */
export type PeerId = string;

export interface WireHandler {
  connected(peer: PeerId): void;
  disconnected(peer: PeerId): void;
  received(message: {
    readonly peer: PeerId;
    readonly channel: Channel;
    readonly bytes: Uint8Array;
  }): void;
}

/** Messages between nodes: whole, in order within peer and channel, or the peer disconnects. */
export interface Wire {
  readonly self: PeerId;
  start(handler: WireHandler): Promise<void>;
  /** Returns false, without queueing, if the peer's queue is full or it is disconnected. */
  send(message: {
    readonly peer: PeerId;
    readonly channel: Channel;
    readonly bytes: Uint8Array;
    /** The sender has batched already, so the write need not wait for the next event loop turn. */
    readonly isBatched?: boolean;
  }): boolean;
  /** Peers to stay connected with, besides the configured ones. Replaces those of the last call. */
  dial?(peers: readonly NodeAddress[]): void;
  /** Whether the last dial of this peer reached a node with another key. */
  hasOtherKey?(peer: PeerId): boolean;
  /** Ends the connection and refuses the peer for a while. */
  ban(peer: PeerId, reason: string): void;
  stop(): Promise<void>;
}

/** Searches for proof of work off the event loop. */
export interface Miner {
  /** Replaces the last job, or stops if undefined. `found` is called at most once, and later. */
  mine(
    job:
      | { readonly header: Uint8Array; readonly target: bigint; readonly hashesPerSecond: number }
      | undefined,
    found: (nonce: bigint) => void,
  ): void;
}

export interface WirePeer {
  readonly peer: PeerId;
  /** `host:port` as seen from here. */
  readonly address: string;
  readonly direction: "inbound" | "outbound";
  readonly connectedMs: number;
  readonly bytesReceived: number;
  readonly bytesSent: number;
  readonly queued: number;
  /** The peer's unverified introduction; undefined for an older node or before it arrives. */
  readonly introduction?: Uint8Array | undefined;
}

export interface ObservedWire extends Wire {
  peers(): readonly WirePeer[];
  /** Peers to dial besides the persistent ones, while there is room. */
  suggest?(discovered: Discovered): void;
}

export type LogLevel = "debug" | "info" | "warn" | "error";

export type Facts = Readonly<Record<string, unknown>>;

export interface Log {
  /** Pass costly fields as a function, which is called only if the line is written. */
  write(level: LogLevel, message: string, facts?: Facts | (() => Facts)): void;
}

export {
  noMetrics,
  type CounterName,
  type GaugeName,
  type HistogramName,
  type Metrics,
  type Sample,
} from "./metrics.ts";
export {
  clusterFrameBytesMax,
  LinkError,
  type ClusterId,
  type ClusterName,
  type ClusterNetwork,
  type ClusterStream,
  type LinkErrorCode,
} from "./cluster-network.ts";
export type {
  DialScope,
  Discovered,
  NodeAddress,
  PeerNetwork,
  PeerProtocol,
  PeerStream,
} from "./peer-network.ts";
