/**
 * Raft as etcd-io/raft has it: one member of a group as a machine without disk, wire, clock or
 * chance. It follows Ongaro and Ousterhout's paper and Ongaro's dissertation, adds pre-votes,
 * leases and joint membership changes, and speaks raftpb, so that etcd's published traces can
 * judge it. Not here: what entries mean, and how anything is stored or sent.
 */
export type { Config } from "./config.ts";
export {
  describeEntry,
  describeMembership,
  describeMessage,
  describeProgress,
  describeReady,
  describeRole,
  describeType,
} from "./describe.ts";
export { entriesBytes } from "./entry-size.ts";
export type { Logger } from "./logger.ts";
export { MemoryStorage } from "./memory-storage.ts";
export { RaftError, type RaftErrorCode } from "./raft-error.ts";
export { RawNode, type Status } from "./raw-node.ts";
export type { Ready } from "./ready.ts";
export type { LogStorage } from "./storage.ts";
export {
  appendThread,
  applyThread,
  confChangeTransition,
  confChangeType,
  createMessage,
  entryType,
  isEmptyHardState,
  messageType,
  none,
  type ConfChange,
  type ConfChangeSingle,
  type ConfState,
  type Entry,
  type EntryId,
  type HardState,
  type Message,
  type ReadState,
  type Snapshot,
} from "./types.ts";
export {
  decodeConfChange,
  decodeConfChangeV2,
  decodeEntry,
  decodeMessage,
  encodeEntry,
  encodeMessage,
} from "./wire.ts";
