/** pyralog.cluster.v1.Sql: one read-only query over the records of some prefixes. */
import {
  bool,
  int64,
  message,
  repeated,
  string,
  strings,
  type MessageValue,
} from "../wire/index.ts";
import { tableColumnWire } from "./tables.ts";

/** In a request, an empty name stands for the only shard that the query reads. */
const shardRevisionWire = message("pyralog.cluster.v1.ShardRevision", {
  shard: string(1),
  revision: int64(2),
});
export type ShardRevision = MessageValue<typeof shardRevisionWire>;

const sqlParameterWire = message("pyralog.cluster.v1.SqlParameter", {
  /** As text, without quotes; a JSON array for a list. */
  value: string(1),
  /** Such as `bigint` or `text[]`. Without one, the value is read like a literal in quotes. */
  type: string(2),
  isNull: bool(3),
});
export type SqlParameter = MessageValue<typeof sqlParameterWire>;

export const sqlRequestWire = message("pyralog.cluster.v1.SqlRequest", {
  query: string(1),
  revisions: repeated(2, shardRevisionWire),
  /** The values of `$1`, `$2`, … */
  parameters: repeated(3, sqlParameterWire),
});
export type SqlRequest = MessageValue<typeof sqlRequestWire>;

const sqlColumnWire = message("pyralog.cluster.v1.SqlColumn", { name: string(1), type: string(2) });

/** The records of a prefix whose values are not JSON objects. */
const sqlUnreadableWire = message("pyralog.cluster.v1.SqlUnreadable", {
  prefix: string(1),
  count: int64(2),
  firstKey: string(3),
});
export type SqlUnreadable = MessageValue<typeof sqlUnreadableWire>;

/** Each row is a JSON array, in which integers above 32 bits and decimals are strings. */
export const sqlResponseWire = message("pyralog.cluster.v1.SqlResponse", {
  columns: repeated(1, sqlColumnWire),
  rows: strings(2),
  revisions: repeated(3, shardRevisionWire),
  unreadable: repeated(4, sqlUnreadableWire),
  warnings: strings(5),
});
export type SqlResponse = MessageValue<typeof sqlResponseWire>;

export const inferColumnsRequestWire = message("pyralog.cluster.v1.InferColumnsRequest", {
  prefix: string(1),
});

/** Columns that fit every JSON object under the prefix. */
export const inferColumnsResponseWire = message("pyralog.cluster.v1.InferColumnsResponse", {
  columns: repeated(1, tableColumnWire),
  records: int64(2),
  /** The records and fields that the columns leave out. */
  warnings: strings(3),
});
export type InferColumnsResponse = MessageValue<typeof inferColumnsResponseWire>;

/** The status message of each refusal starts with its text here. */
export const sqlRefusals = {
  SQL_INVALID: "sql: invalid query",
  SQL_DISABLED: "sql: not enabled",
  SQL_BUSY: "sql: too many queries",
  SQL_TIMEOUT: "sql: time limit exceeded",
  SQL_MEMORY: "sql: memory limit exceeded",
  SQL_RESULT_TOO_LARGE: "sql: result too large",
  SQL_FAILED: "sql: query failed",
} as const;
export type SqlErrorCode = keyof typeof sqlRefusals;
