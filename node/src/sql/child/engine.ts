/**
 * The locked-down, in-memory DuckDB of a query process. Each query gets a new connection and empty
 * schemas, which are dropped after it, and another user gets a new instance.
 */
import type * as DuckDb from "@duckdb/node-api";
import { SqlError } from "../sql-error.ts";

/** Named tables are views in `public`; all else that a query needs is in `stored`. */
export interface Workspace {
  readonly duckDb: typeof DuckDb;
  readonly connection: DuckDb.DuckDBConnection;
}

/** In this order: the temporary directory cannot be changed once external access is off. */
const lockdown = `
  set temp_directory = '';
  set enable_external_access = false;
  set disabled_filesystems = 'LocalFileSystem';
  set global TimeZone = 'UTC';
  create macro records(prefix) as table from query_table('stored.records_' || hex(prefix));
  set lock_configuration = true`;
const setUp = "create schema stored; create schema public; use memory.public";
const tearDown = "use memory.main; drop schema public cascade; drop schema stored cascade";

export class Engine {
  readonly #memoryBytesMax: number;
  #instance: DuckDb.DuckDBInstance | undefined;
  #workspace: Workspace | undefined;
  #user: string | undefined;
  #isUsed = false;
  #scalars: ReadonlySet<unknown> | undefined;

  constructor(memoryBytesMax: number) {
    this.#memoryBytesMax = memoryBytesMax;
  }

  /** Clears away the last query ahead of the next, which meets any failure again. */
  async prepare(): Promise<void> {
    await this.#clean().catch(() => this.close());
  }

  /** Valid until the next call of this or of `prepare`. @throws SqlError */
  async workspaceFor(user: string): Promise<Workspace> {
    if (this.#user !== undefined && this.#user !== user) this.close();
    const workspace = await this.#clean();
    this.#user = user;
    this.#isUsed = true;
    return workspace;
  }

  /** Whether each function gives one value for each row, unlike aggregates and `unnest`. */
  async areScalar(names: readonly string[], { connection }: Workspace): Promise<boolean> {
    if (names.length === 0) return true;
    const scalars = `select function_name from system.main.duckdb_functions()
      group by 1 having bool_and(function_type = 'scalar' and not has_side_effects)`;
    this.#scalars ??= new Set((await connection.runAndReadAll(scalars)).getColumns()[0]);
    return names.every((name) => this.#scalars?.has(name) === true);
  }

  close(): void {
    this.#workspace?.connection.closeSync();
    this.#instance?.closeSync();
    [this.#workspace, this.#instance, this.#user] = [undefined, undefined, undefined];
  }

  async #clean(): Promise<Workspace> {
    if (this.#workspace !== undefined && !this.#isUsed) return this.#workspace;
    await this.#workspace?.connection.run(tearDown);
    this.#workspace?.connection.closeSync();
    const duckDb = await loadDuckDb();
    this.#instance ??= await createInstance(duckDb, this.#memoryBytesMax);
    const connection = await this.#instance.connect();
    await connection.run(setUp);
    this.#isUsed = false;
    this.#workspace = { duckDb, connection };
    return this.#workspace;
  }
}

async function createInstance(
  duckDb: typeof DuckDb,
  memoryBytesMax: number,
): Promise<DuckDb.DuckDBInstance> {
  const instance = await duckDb.DuckDBInstance.create(":memory:", {
    threads: "1",
    memory_limit: `${memoryBytesMax}B`,
    autoinstall_known_extensions: "false",
    autoload_known_extensions: "false",
    allow_community_extensions: "false",
  });
  const connection = await instance.connect();
  await connection.run(lockdown);
  connection.closeSync();
  return instance;
}

async function loadDuckDb(): Promise<typeof DuckDb> {
  try {
    const duckDb = await import("@duckdb/node-api");
    // The library prints times in the machine's zone, whatever DuckDB's `TimeZone` is.
    duckDb.DuckDBTimestampTZValue.timezoneOffsetInMinutes = 0;
    return duckDb;
  } catch (error) {
    const cause = String(error).split("\n")[0];
    throw new SqlError(
      "SQL_DISABLED",
      "this node cannot load DuckDB, an optional dependency; run `npm install @duckdb/node-api` " +
        `where the node is installed (${cause})`,
    );
  }
}
