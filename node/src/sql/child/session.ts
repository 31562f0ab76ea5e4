/** One locked-down, in-memory DuckDB with the tables of one query. */
import type * as DuckDb from "@duckdb/node-api";
import { defined } from "@pyralog/chain/base";
import type { QueryOrder } from "../messages.ts";
import { memoryExceeded, SqlError } from "../sql-error.ts";
import { encodeResult } from "./encode-result.ts";
import { PrefixTable } from "./prefix-table.ts";
import { statementFrom } from "./statement.ts";

/** In this order: the temporary directory cannot be changed once external access is off. */
const lockdown = `
  set temp_directory = '';
  set enable_external_access = false;
  set disabled_filesystems = 'LocalFileSystem';
  set TimeZone = 'UTC';
  create macro records(prefix) as table from query_table('records_' || hex(prefix));
  set lock_configuration = true`;

interface Parts {
  readonly duckDb: typeof DuckDb;
  readonly connection: DuckDb.DuckDBConnection;
  readonly order: QueryOrder;
  readonly tables: readonly PrefixTable[];
  readonly hasStar: boolean;
}

export class Session {
  readonly #parts: Parts;

  private constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** @throws SqlError */
  static async open(order: QueryOrder): Promise<Session> {
    const duckDb = await loadDuckDb();
    // The library prints times in the machine's zone, whatever DuckDB's `TimeZone` is.
    duckDb.DuckDBTimestampTZValue.timezoneOffsetInMinutes = 0;
    const instance = await duckDb.DuckDBInstance.create(":memory:", {
      threads: "1",
      memory_limit: `${order.memoryBytesMax}B`,
      autoinstall_known_extensions: "false",
      autoload_known_extensions: "false",
      allow_community_extensions: "false",
    });
    const connection = await instance.connect();
    await connection.run(lockdown);
    const parse = "select json_serialize_sql($1::varchar)";
    const tree = (await connection.runAndReadAll(parse, [order.query])).value(0, 0);
    const { prefixes, hasStar } = statementFrom(String(tree));
    const tables: PrefixTable[] = [];
    for (const prefix of prefixes) {
      tables.push(await PrefixTable.create({ connection, prefix, query: order.query }));
    }
    return new Session({ duckDb, connection, order, tables, hasStar });
  }

  get prefixes(): readonly string[] {
    return this.#parts.tables.map(({ prefix }) => prefix);
  }

  append(prefix: number, page: Uint8Array): void {
    try {
      defined(this.#parts.tables[prefix], "the query names the prefix").append(page);
    } catch (error) {
      throw this.#explained(error);
    }
  }

  /** An encoded SqlResponse. @throws SqlError */
  async run(): Promise<Uint8Array> {
    const { duckDb, connection, order, tables, hasStar } = this.#parts;
    try {
      for (const table of tables) await table.finish(hasStar);
      // Not `stream`, whose chunks just end where the query fails.
      const result = await connection.run(order.query);
      return await encodeResult(result, { duckDb, bytesMax: order.resultBytesMax });
    } catch (error) {
      throw this.#explained(error);
    }
  }

  #explained(error: unknown): unknown {
    if (error instanceof SqlError || !(error instanceof Error)) return error;
    const { order, tables } = this.#parts;
    const message = error.message.replace(/^Failed to [\w ]+: /, "");
    if (/^Out of Memory|^(?:could not|failed to) allocate/i.test(message)) {
      return memoryExceeded(order.memoryBytesMax);
    }
    const empty = message.startsWith("Binder") ? tables.find((one) => one.isEmpty) : undefined;
    const hint = empty && `records('${empty.prefix}') has no records, and so no fields. `;
    return new SqlError("SQL_INVALID", (hint ?? "") + message);
  }
}

async function loadDuckDb(): Promise<typeof DuckDb> {
  try {
    return await import("@duckdb/node-api");
  } catch (error) {
    const cause = String(error).split("\n")[0];
    throw new SqlError(
      "SQL_DISABLED",
      "this node cannot load DuckDB, an optional dependency; run `npm install @duckdb/node-api` " +
        `where the node is installed (${cause})`,
    );
  }
}
