/** pyralog.cluster.v1.History: append-only Merkle logs of the changes under prefixes. */
import {
  bool,
  bytes,
  byteStrings,
  embedded,
  message,
  optional,
  repeated,
  safeUint64,
  string,
  strings,
  type MessageValue,
} from "../wire/index.ts";
import { responseHeaderWire } from "./kv.ts";

/** Its encoding, with fields in order and defaults left out, is a leaf of the log's tree. */
export const historyEntryWire = message("pyralog.cluster.v1.HistoryEntry", {
  /** `enable` (the key is the prefix), `existing`, `put`, `delete` or `erase`. */
  kind: string(1),
  key: bytes(2),
  revision: safeUint64(3),
  /** The proposing member's clock, in milliseconds since the Unix epoch. */
  timeMs: safeUint64(4),
  /** `client`, `lease`, `peer`, `transaction`, `cluster` or `restore`. */
  origin: string(5),
  /** The id of that lease (in hex), peer cluster or cross-cluster transaction. */
  source: string(6),
  /** Empty without authentication, and if no user of this cluster asked for the change. */
  user: string(7),
  /** SHA-256 of the salt and the value. */
  commitment: bytes(8),
});
export type HistoryEntry = MessageValue<typeof historyEntryWire>;

export const historyRecordWire = message("pyralog.cluster.v1.HistoryRecord", {
  index: safeUint64(1),
  entry: embedded(2, historyEntryWire),
  /** 16 bytes; empty once the key's history is erased. */
  salt: bytes(3),
  value: bytes(4),
});
export type HistoryRecord = MessageValue<typeof historyRecordWire>;

export const historyLogWire = message("pyralog.cluster.v1.HistoryLog", {
  /** A hash of the nonce and the prefix, by which the chain knows the log. */
  id: bytes(1),
  prefix: bytes(2),
  nonce: bytes(3),
  size: safeUint64(4),
  root: bytes(5),
  /** `importing` until the records from before the log are in it; `erasing`; or `ready`. */
  state: string(6),
  /** What the log counts toward the quota. */
  bytes: safeUint64(7),
  /** The name of its shard; empty without shards. */
  shard: string(8),
});
export type HistoryLog = MessageValue<typeof historyLogWire>;

export const historyEnableRequestWire = message("pyralog.cluster.v1.HistoryEnableRequest", {
  prefix: bytes(1),
});

export const historyListRequestWire = message("pyralog.cluster.v1.HistoryListRequest", {});

/** In this and all other requests, the prefix or any key under it selects the log. */
export const historyKeyRequestWire = message("pyralog.cluster.v1.HistoryKeyRequest", {
  key: bytes(1),
});

/** A page of the log in its own order. */
export const historyEntriesRequestWire = message("pyralog.cluster.v1.HistoryEntriesRequest", {
  key: bytes(1),
  start: safeUint64(2),
  /** Zero for a full page. */
  limit: safeUint64(3),
});
export type HistoryEntriesRequest = MessageValue<typeof historyEntriesRequestWire>;

/** A page of the entries of a key or of a range, key by key and newest first. */
export const historyChangesRequestWire = message("pyralog.cluster.v1.HistoryChangesRequest", {
  key: bytes(1),
  /** As in a `RangeRequest`. */
  rangeEnd: bytes(2),
  /** Leaves out later revisions, unless it is zero. */
  revision: safeUint64(3),
  limit: safeUint64(4),
  /** The last page's `next`. */
  cursor: bytes(5),
  withoutValues: bool(6),
});
export type HistoryChangesRequest = MessageValue<typeof historyChangesRequestWire>;

export const historyInclusionRequestWire = message("pyralog.cluster.v1.HistoryInclusionRequest", {
  key: bytes(1),
  index: safeUint64(2),
  /** Zero for the current size. */
  size: safeUint64(3),
});
export type HistoryInclusionRequest = MessageValue<typeof historyInclusionRequestWire>;

export const historyConsistencyRequestWire = message(
  "pyralog.cluster.v1.HistoryConsistencyRequest",
  {
    key: bytes(1),
    from: safeUint64(2),
    /** Zero for the current size. */
    size: safeUint64(3),
  },
);
export type HistoryConsistencyRequest = MessageValue<typeof historyConsistencyRequestWire>;

/** An inclusion or a consistency proof of RFC 9162, for the tree of that size and root. */
export const historyPathWire = message("pyralog.cluster.v1.HistoryPath", {
  size: safeUint64(1),
  root: bytes(2),
  path: byteStrings(3),
});
export type HistoryPath = MessageValue<typeof historyPathWire>;

export const historyErasureWire = message("pyralog.cluster.v1.HistoryErasure", {
  /** Of the `erase` entry. */
  index: safeUint64(1),
  /** Whether the key had a record, which was deleted. */
  isDeleted: bool(2),
  /** The compaction that removes the key's old values from the store; zero if it has none. */
  compactRevision: safeUint64(3),
  /** Whether other clusters have copies of the key. */
  isReplicated: bool(4),
});
export type HistoryErasure = MessageValue<typeof historyErasureWire>;

/** What the cluster's last look at the chain found for one log. */
export const historyAnchoringWire = message("pyralog.cluster.v1.HistoryAnchoring", {
  id: bytes(1),
  /** The number and size of the log's last anchor; zero if it has none. */
  number: safeUint64(2),
  size: safeUint64(3),
  /**
   * Empty, or `rolled-back`, `rewritten`, `missing`, `no-funds`, `no-agent`, `no-upgrade` or
   * `refused`.
   */
  problem: string(4),
  reason: string(5),
  remedy: string(6),
});
export type HistoryAnchoring = MessageValue<typeof historyAnchoringWire>;

export const historyResponseWire = message("pyralog.cluster.v1.HistoryResponse", {
  header: optional(1, responseHeaderWire),
  /** The selected log with its current head; for `List`, those that the user may read. */
  logs: repeated(2, historyLogWire),
  records: repeated(3, historyRecordWire),
  /** For `Changes`: the next page's cursor; empty after the last. */
  next: bytes(4),
  proof: optional(5, historyPathWire),
  erasure: optional(6, historyErasureWire),
  /** For `List`: the shards that did not answer. */
  unreachable: strings(7),
  /** For `List`: of those logs, and of anchored ones that the cluster lacks. */
  anchoring: repeated(8, historyAnchoringWire),
  /** For `List`: the ids of the other logs, which the user may not read or which are moving. */
  hidden: byteStrings(9),
});
export type HistoryResponse = MessageValue<typeof historyResponseWire>;

/** In a cluster's log, from feature level 2. Without a field, it continues unfinished work. */
export const historyCommandWire = message("pyralog.cluster.HistoryCommand", {
  enable: optional(1, historyEnableRequestWire),
  erase: optional(2, historyKeyRequestWire),
});
export type HistoryCommand = MessageValue<typeof historyCommandWire>;
