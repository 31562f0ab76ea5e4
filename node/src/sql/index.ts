/**
 * Read-only SQL by DuckDB, in one child process for each query. This module knows no store and no
 * user: its caller checks permissions and supplies the records. Only `child/` loads DuckDB.
 */
export { sqlLimits } from "./limits.ts";
export { QueryRunner, type Snapshot } from "./query-runner.ts";
export { SqlError } from "./sql-error.ts";
