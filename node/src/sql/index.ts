/**
 * Read-only SQL by DuckDB, in child processes that run one query at a time. This module knows no
 * store and no user: its caller checks permissions and supplies the tables and the records. Only
 * `child/` loads DuckDB.
 */
export { forkConfined, memoryOf, yieldToNode } from "./confinement.ts";
export { clipped, hullOf } from "./key-ranges.ts";
export { columnsOfView } from "./view-columns.ts";
export { sqlLimits } from "./limits.ts";
export type { Lookup, Parameter } from "./messages.ts";
export type { Selection, Snapshot, Source } from "./query-reads.ts";
export { QueryRunner, type Outcome } from "./query-runner.ts";
export { invalidQuery, SqlError, type SqlErrorKind } from "./sql-error.ts";
export type { Mark } from "./summaries.ts";
