/**
 * Raft as etcd-io/raft has it: one member of a group as a machine without disk, wire, clock or
 * chance. It follows Ongaro and Ousterhout's paper and Ongaro's dissertation, adds pre-votes,
 * leases and joint membership changes, and speaks raftpb, so that etcd's published traces can
 * judge it. Not here: what entries mean, and how anything is stored or sent.
 */
export type { Config } from "./config.ts";
export * from "./describe.ts";
export type { Logger } from "./logger.ts";
export { MemoryStorage } from "./memory-storage.ts";
export { RaftError, type RaftErrorCode } from "./raft-error.ts";
export { RawNode, type Status } from "./raw-node.ts";
export type { Ready } from "./ready.ts";
export type { LogStorage } from "./storage.ts";
export * from "./types.ts";
export * from "./wire.ts";
export { entriesBytes } from "./entry-size.ts";
