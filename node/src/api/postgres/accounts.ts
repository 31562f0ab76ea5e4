/** Gives each query of a user who has logged in to DuckDB or to the catalog. */
import { textFromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import type { SqlAccess } from "#api/etcd";
import type { SqlConfig } from "#config";
import { columnsOfView } from "#sql";
import { CatalogQueue, catalogRows } from "./catalog/catalog-queue.ts";
import type { CatalogAnswer, CatalogTable } from "./catalog/messages.ts";
import type { Account, Attempt } from "./connection.ts";
import { accessOf, logIn, type Rules } from "./logins.ts";
import type { Arguments, Description, Login, Query, Rows } from "./protocol/effects.ts";
import { Records } from "./records.ts";

interface Parts extends Rules {
  readonly sql: Pick<SqlConfig, "timeoutMs" | "resultBytesMax" | "queriesMax">;
}

interface Asked {
  readonly login: Login;
  readonly query: Query;
  readonly access: SqlAccess;
}

export class Accounts {
  readonly #parts: Parts;
  readonly #catalog: CatalogQueue;
  readonly #records: Records;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#catalog = new CatalogQueue(parts.sql);
    this.#records = new Records(parts.queries, parts.sql.queriesMax);
  }

  /** Undefined if the attempt needs a password. @throws PostgresError, ClusterError */
  async logIn(attempt: Attempt): Promise<Account | undefined> {
    const verify = await logIn(attempt, this.#parts);
    if (verify === undefined) return undefined;
    const login = { user: attempt.user, database: attempt.database };
    const asked = (query: Query, signal: AbortSignal): Asked => ({
      login,
      query,
      access: accessOf(login.user, { host: this.#parts.host, signal }),
    });
    // A query catches up with the cluster, and so may be the first to learn of a new password.
    return {
      verify,
      describe: (query, signal) => this.#describe(asked(query, signal)).finally(verify),
      execute: ({ query, arguments: bound }, signal) =>
        this.#execute(asked(query, signal), bound).finally(verify),
    };
  }

  close(): void {
    this.#catalog.stop();
  }

  async #describe(asked: Asked): Promise<Description> {
    if (asked.query.engine === "records") return this.#records.describe(asked);
    const { oids, columns } = await this.#askCatalog(asked, undefined);
    return { oids, columns };
  }

  async #execute(asked: Asked, bound: Arguments): Promise<Rows> {
    if (asked.query.engine === "records") return this.#records.execute(asked, bound);
    return catalogRows(await this.#askCatalog(asked, bound), bound.resultFormats);
  }

  async #askCatalog(
    { login, query, access }: Asked,
    bound: Arguments | undefined,
  ): Promise<CatalogAnswer> {
    const { queries, sql } = this.#parts;
    const tables = (await queries.tables(access)).map(catalogTableFrom);
    const order = { ...query, login, tables, arguments: bound, resultBytesMax: sql.resultBytesMax };
    return this.#catalog.ask(order, access.caller.signal);
  }
}

function catalogTableFrom(table: etcd.Table): CatalogTable {
  const { name, prefix, indexes } = table;
  const columns = columnsOfView(table).map((column) => ({
    ...column,
    type: column.type === "double" ? "double precision" : column.type,
  }));
  return {
    name,
    comment: `The records under ${textFromBytes(prefix)}`,
    columns,
    primaryKey: "key",
    indexes: indexes.map(({ column }) => column),
  };
}
