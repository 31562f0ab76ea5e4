/**
 * PGlite, which is PostgreSQL in WebAssembly, with an empty table for each of the cluster's. Its
 * files are in memory. Each query runs without privileges, in a read-only transaction that lacks
 * the tables which its user may not read, and which is then rolled back. The tables themselves
 * last, because clients carry their OIDs from one query to the next.
 */
import type { PGlite } from "@electric-sql/pglite";
import { PostgresError, unsupported } from "../postgres-error.ts";
import { decodeAnswer, encodeQuery } from "./exchange.ts";
import type { CatalogAnswer, CatalogOrder, CatalogTable } from "./messages.ts";

const owner = "pyralog";
/** A transaction is not kept for longer, since `now()` is the time of its start. */
const viewMs = 3000;
const settings = [
  "jit=off",
  "shared_buffers=8MB",
  "max_locks_per_transaction=512",
  "max_wal_size=32MB",
];
/** PostgreSQL reserves these names, but a field may have them. */
const systemColumns = new Set(["tableoid", "xmin", "xmax", "cmin", "cmax", "ctid"]);

/** `set_config` could take the superuser's role back. asyncpg calls it to turn JIT off. */
const lockdown = `
  create role reader login;
  revoke execute on function set_config from public;
  alter function set_config rename to set_config_as_superuser;
  create function pg_catalog.set_config(text, text, boolean) returns text language plpgsql as $$
    begin
      if $1 = 'jit' and $2 = 'off' then return $2; end if;
      raise insufficient_privilege using message = 'set_config is not supported', hint = 'Use SET.';
    end $$;
  delete from pg_database where datname <> current_database();
  delete from pg_shdescription`;

/** Even a query that is only parsed locks the tables that it names. */
const tablesRead = `
  select relname from pg_locks join pg_class on pg_class.oid = relation
  where relnamespace = 'public'::regnamespace and relkind = 'r' and mode = 'AccessShareLock'`;

export class Catalog {
  readonly #database: PGlite;
  /** The statements that made each table. */
  readonly #definitions = new Map<string, string>();
  /** The login and the tables of the open transaction. */
  #view: string | undefined;
  #viewEndMs = 0;

  private constructor(database: PGlite) {
    this.#database = database;
  }

  /** @throws PostgresError */
  static async open(): Promise<Catalog> {
    const { PGlite } = await import("@electric-sql/pglite").catch((error: unknown) => {
      const [cause] = String(error).split("\n");
      throw unsupported(
        "this node cannot load PGlite, an optional dependency that answers catalog queries",
        `Run \`npm install @electric-sql/pglite\` where the node is installed (${cause}).`,
      );
    });
    const startParams = settings.flatMap((setting) => ["-c", setting]);
    const database = await PGlite.create({
      startParams: [...PGlite.defaultStartParams, ...startParams],
    });
    await database.exec(lockdown);
    return new Catalog(database);
  }

  /** @throws PostgresError; after any other error the catalog is unusable */
  async answer(order: CatalogOrder): Promise<CatalogAnswer> {
    const database = this.#database;
    await this.#enter(order);
    try {
      const answer = decodeAnswer(await database.execProtocolRaw(encodeQuery(order)), order);
      const [read] = (await database.query<{ relname: string }>(tablesRead)).rows;
      if (read === undefined) return answer;
      throw unsupported(
        `a query cannot read both the table "${read.relname}" and the catalog`,
        "Leave out pg_catalog, information_schema and functions such as current_user.",
      );
    } finally {
      await database.exec("rollback to savepoint entered");
    }
  }

  /** Hiding tables takes time, so a burst of one user's queries shares the transaction. */
  async #enter(order: CatalogOrder): Promise<void> {
    const database = this.#database;
    const view = JSON.stringify([order.login, order.tables]);
    if (view === this.#view && performance.now() < this.#viewEndMs) return;
    this.#view = undefined;
    // PGlite has no default session user, to which a rollback could return.
    for (const reset of ["rollback", "discard all", "set session authorization postgres"]) {
      await database.exec(reset);
    }
    for (const table of order.tables) await this.#define(table);
    await database.exec(`begin; ${this.#viewOf(order)}; savepoint entered`);
    [this.#view, this.#viewEndMs] = [view, performance.now() + viewMs];
  }

  async #define(table: CatalogTable): Promise<void> {
    const definition = definitionOf(table);
    if (this.#definitions.get(table.name) === definition) return;
    // Tables and indexes share their names, and the table comes first.
    const spare = `index ${this.#definitions.size}`;
    const clearing = this.#definitions.has(table.name)
      ? `drop table ${inPublic(table.name)};`
      : `alter index if exists ${inPublic(table.name)} rename to ${quoted(spare)};`;
    await this.#database.exec(clearing + definition).catch((error: unknown) => {
      const message = `the catalog cannot show the table "${table.name}": ${String(error)}`;
      throw new PostgresError("internalError", message);
    });
    this.#definitions.set(table.name, definition);
  }

  #viewOf({ login: { user, database }, tables }: CatalogOrder): string {
    const shown = new Set(tables.map(({ name }) => name));
    const hidden = [...this.#definitions.keys()].filter((name) => !shown.has(name));
    // Unlike ALTER, an update takes reserved names too.
    const rename = (from: string, to: string): string =>
      `update pg_authid set rolname = ${literal(to)} where rolname = '${from}';`;
    return `
      ${hidden.length === 0 ? "" : `drop table ${hidden.map(inPublic).join(", ")};`}
      ${rename("postgres", user === owner ? `${owner}_owner` : owner)}
      update pg_authid set rolname = rolname || '_builtin'
        where starts_with(rolname, 'pg_') and rolname = ${literal(user)};
      ${rename("reader", user)}
      update pg_database set datname = ${literal(database)};
      set local session authorization ${quoted(user)};
      set transaction read only`;
  }
}

function definitionOf({ name, comment, columns, primaryKey, indexes }: CatalogTable): string {
  const table = inPublic(name);
  const provisional = (column: string): string =>
    quoted(systemColumns.has(column) ? `${column}\u0001` : column);
  const list = columns.map(
    (column) => `${provisional(column.name)} ${column.type}${column.isNotNull ? " not null" : ""}`,
  );
  const renames = columns
    .filter((column) => systemColumns.has(column.name))
    .map(
      (column) => `
        update pg_attribute set attname = chr(1) || attname
          where attrelid = ${literal(table)}::regclass and attname = ${literal(column.name)};
        alter table ${table} rename ${provisional(column.name)} to ${quoted(column.name)};`,
    );
  return `
    create table ${table} (${list.join(", ")}, primary key (${quoted(primaryKey)}));
    ${renames.join("")}
    ${indexes.map((column) => `create index on ${table} (${quoted(column)});`).join("")}
    comment on table ${table} is ${literal(comment)};
    grant select on ${table} to reader`;
}

function inPublic(name: string): string {
  return `public.${quoted(name)}`;
}

function quoted(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

function literal(text: string): string {
  return `'${text.replaceAll("'", "''").replaceAll("\0", "\uFFFD")}'`;
}
