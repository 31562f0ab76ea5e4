/** pyralog.cluster.v1.Tables: named, typed views of prefixes, and their secondary indexes. */
import {
  bool,
  bytes,
  int64,
  message,
  optional,
  repeated,
  safeUint64,
  string,
  strings,
  type MessageValue,
} from "../wire/index.ts";
import { keyValueWire, responseHeaderWire } from "./kv.ts";

/** A top-level field of each record's JSON object. */
export const tableColumnWire = message("pyralog.cluster.v1.TableColumn", {
  /** The field's exact name. */
  name: string(1),
  /** Such as `decimal(18,2)`. A request may use an alias. */
  type: string(2),
  isNotNull: bool(3),
});
export type TableColumn = MessageValue<typeof tableColumnWire>;

/** A definition holds only `column`. A response adds the rest, summed over the shards. */
export const tableIndexWire = message("pyralog.cluster.v1.TableIndex", {
  column: string(1),
  /** `building` or `ready`; `unknown` if a shard does not answer. */
  state: string(2),
  /** The progress of the build. */
  keysDone: safeUint64(3),
  keysTotal: safeUint64(4),
  /** What the index counts toward the quota. */
  bytes: safeUint64(5),
});
export type TableIndex = MessageValue<typeof tableIndexWire>;

export const tableWire = message("pyralog.cluster.v1.Table", {
  name: string(1),
  prefix: bytes(2),
  columns: repeated(3, tableColumnWire),
  /** Whether a write that does not fit is refused. */
  isStrict: bool(4),
  indexes: repeated(5, tableIndexWire),
});
export type Table = MessageValue<typeof tableWire>;

/** For `List`, an empty name stands for all tables that the user may read. */
export const tableRequestWire = message("pyralog.cluster.v1.TableRequest", { name: string(1) });

/** Columns are dropped, then changed, then added. */
export const alterTableRequestWire = message("pyralog.cluster.v1.AlterTableRequest", {
  name: string(1),
  drop: strings(2),
  change: repeated(3, tableColumnWire),
  add: repeated(4, tableColumnWire),
  strictness: optional(5, message("pyralog.cluster.v1.TableStrictness", { isStrict: bool(1) })),
});
export type AlterTableRequest = MessageValue<typeof alterTableRequestWire>;

export const indexRequestWire = message("pyralog.cluster.v1.IndexRequest", {
  table: string(1),
  column: string(2),
});

export const tablesResponseWire = message("pyralog.cluster.v1.TablesResponse", {
  header: optional(1, responseHeaderWire),
  tables: repeated(2, tableWire),
  /** Where the definition does not hold, or not yet. */
  notices: strings(3),
});
export type TablesResponse = MessageValue<typeof tablesResponseWire>;

const conditionWire = message("pyralog.cluster.v1.FindCondition", {
  column: string(1),
  /** One of `=`, `!=`, `<`, `<=`, `>` and `>=`. NULL satisfies none. */
  operator: string(2),
  /** As text, without quotes. */
  value: string(3),
});
export type FindCondition = MessageValue<typeof conditionWire>;

export const findRequestWire = message("pyralog.cluster.v1.FindRequest", {
  table: string(1),
  /** All must hold. */
  conditions: repeated(2, conditionWire),
  /** Zero is no limit. */
  limit: safeUint64(3),
  /** Zero is the current revision. */
  revision: int64(4),
  /** Finds only the records that do not fit the table. */
  misfitsOnly: bool(5),
});
export type FindRequest = MessageValue<typeof findRequestWire>;

/** One page of a stream. A long search also sends pages without records. */
export const findResponseWire = message("pyralog.cluster.v1.FindResponse", {
  /** Has the revision of the read. */
  header: optional(1, responseHeaderWire),
  kvs: repeated(2, keyValueWire),
  /** With `misfitsOnly`, why each record does not fit. */
  reasons: strings(3),
  /** The records that were read since the last page. */
  examined: safeUint64(4),
  /** The column whose index they were read through; empty for a scan. */
  index: string(5),
});
export type FindResponse = MessageValue<typeof findResponseWire>;

/** Replaces a definition, if it still is `before`. An absent one is no table. */
export const tableChangeWire = message("pyralog.cluster.TableChange", {
  before: optional(1, tableWire),
  after: optional(2, tableWire),
});
export type TableChange = MessageValue<typeof tableChangeWire>;

export const tableCatalogWire = message("pyralog.cluster.TableCatalog", {
  tables: repeated(1, tableWire),
});

/** An index is built in the order of keys, and of each key's revisions. */
export const indexPositionWire = message("pyralog.cluster.IndexPosition", {
  key: bytes(1),
  revision: safeUint64(2),
});

/** Indexes the versions from `from` up to `to`, if the build is at `from`. */
const indexBatchWire = message("pyralog.cluster.IndexBatch", {
  index: safeUint64(1),
  from: optional(2, indexPositionWire),
  /** Absent for the end of the prefix. */
  to: optional(3, indexPositionWire),
  keys: safeUint64(4),
});
export type IndexBatch = MessageValue<typeof indexBatchWire>;

/** In a cluster's log, from feature level 2. */
export const tablesCommandWire = message("pyralog.cluster.TablesCommand", {
  change: optional(1, tableChangeWire),
  /** The root shard's definitions, which replace this shard's. */
  copy: optional(2, tableCatalogWire),
  batch: optional(3, indexBatchWire),
});
export type TablesCommand = MessageValue<typeof tablesCommandWire>;
