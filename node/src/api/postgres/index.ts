/**
 * PostgreSQL's wire protocol for read-only SQL. DuckDB answers queries on records, PGlite those on
 * the catalog, and a session answers `SET`, `SHOW`, `BEGIN` and pings itself.
 */
export { Accounts } from "./accounts.ts";
export { postgresLimits } from "./limits.ts";
export { PostgresError } from "./postgres-error.ts";
export { PostgresServer } from "./postgres-server.ts";
export type { Effect, Input } from "./protocol/effects.ts";
export { PostgresSession } from "./protocol/session.ts";
export { parameterFrom } from "./values/parameters.ts";
export { rowsFrom } from "./values/rows.ts";
