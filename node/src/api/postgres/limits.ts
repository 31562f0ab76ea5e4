import { assert } from "@pyralog/chain/base";

const mebibyte = 2 ** 20;

export const postgresLimits = {
  /** A message before the login has succeeded. */
  loginBytesMax: 10_000,
  loginMsMax: 30_000,
  /** Connections beyond `sql.max_connections`, for logins and cancel requests. */
  loginsMax: 100,
  messageBytesMax: mebibyte,
  /** The text of one Query or Parse message. */
  queryBytesMax: 64 * 1024,
  /** Of one result, and of a column's name, which is cut. Both are as in PostgreSQL. */
  columnsMax: 1664,
  nameBytesMax: 63,
  /** The elements of one array parameter. */
  arrayItemsMax: 10_000,
  /** Per session. */
  statementsMax: 1000,
  portalsMax: 100,
  savepointsMax: 100,
  /** Per session: the names, texts and parameters of its statements, and again of its portals. */
  preparedBytesMax: 4 * mebibyte,
  /** A session writes, and waits for its client, after this much output. */
  outputBytes: 64 * 1024,
  /** Results that all sessions have yet to send. Beyond it, new queries are refused. */
  unsentBytesMax: 256 * mebibyte,
  /** A session that holds a result, and whose client takes nothing for this long, is closed. */
  unsentMsMax: 300_000,
  /** A query's wait for its turn, which `sql.timeout` does not count. */
  waitMsMax: 120_000,
  /** The catalog's process is killed above this resident memory. */
  catalogMemoryBytesMax: 1024 * mebibyte,
  catalogStartMsMax: 120_000,
  /** A cancelled query that runs on for this long ends the process. */
  catalogCancelMsMax: 1000,
  /** The process ends after this long without a query. */
  catalogIdleMsMax: 1_800_000,
  /** The ports that are tried if the default one is taken, itself included. */
  portsTried: 10,
} as const;

assert(
  postgresLimits.messageBytesMax < postgresLimits.preparedBytesMax,
  "a session can bind the largest message",
);
