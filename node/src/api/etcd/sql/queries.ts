/** SQL for every protocol: who may query, and which tables and records a caller sees. */
import { latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import type { Caller } from "#api/grpc";
import { ClusterError } from "#cluster/mvcc";
import { rangeOfPrefix } from "#cluster/replicas";
import { isLoopback, type SqlConfig } from "#config";
import { QueryRunner, SqlError, type Outcome, type Parameter, type Source } from "#sql";
import type { ClusterHandler } from "../cluster-handler.ts";
import { openSnapshot, requestOf } from "./open-snapshot.ts";

export interface SqlAccess {
  /** A user whom another protocol has authenticated is its `commonName`. `signal` cancels. */
  readonly caller: Caller;
  /** The address of the listener that the caller reached. */
  readonly host: string;
}

export interface SqlQuery extends SqlAccess {
  readonly query: string;
  /** For `describe`, only the types count, and any may be missing. */
  readonly parameters: readonly Parameter[];
  readonly revisions?: readonly etcd.ShardRevision[];
}

export interface SqlDescription {
  /** DuckDB's names; `VARCHAR` where the query implies no type. */
  readonly parameterTypes: readonly string[];
  readonly columns: etcd.SqlResponse["columns"];
}

const setting = 'access = "on" under [sql] in config.toml';

/** Each call throws SqlError, whose `kind` tells what is invalid, and ClusterError. */
export class SqlQueries {
  readonly #handler: ClusterHandler;
  readonly #access: SqlConfig["access"];
  readonly #runner: QueryRunner | undefined;

  /** Without settings, SQL is off. */
  constructor(handler: ClusterHandler, sql: SqlConfig | undefined) {
    this.#handler = handler;
    this.#access = sql?.access ?? "off";
    this.#runner = sql === undefined || sql.access === "off" ? undefined : new QueryRunner(sql);
  }

  /** An encoded SqlResponse as gRPC's, except that a negative zero is the string `-0`. */
  async execute(query: SqlQuery): Promise<Uint8Array> {
    return (await this.run("exact", query)).bytes;
  }

  /** Reads no record of a named table. */
  async describe(query: SqlQuery): Promise<SqlDescription> {
    const { bytes, parameterTypes = [] } = await this.run("describe", query);
    return { parameterTypes, columns: etcd.sqlResponseWire.decode(bytes).columns };
  }

  /** The tables that the caller may read; `columnsOfView` gives their columns in SQL. */
  async tables(access: SqlAccess): Promise<readonly etcd.Table[]> {
    this.admit(access);
    return this.#tablesOf(access.caller, { names: [], wantsAll: true });
  }

  async run(
    mode: Parameters<QueryRunner["run"]>[0]["mode"],
    { query, parameters, revisions = [], ...access }: SqlQuery,
  ): Promise<Outcome> {
    const runner = this.#admitted(access);
    const { caller } = access;
    const source: Source = {
      tables: (asked) => this.#tablesOf(caller, asked),
      open: (prefixes) => openSnapshot(this.#handler, { prefixes, revisions, caller }),
    };
    const user = this.#handler.identityOf(caller).username;
    return runner.run({ mode, query, parameters, user, source, signal: caller.signal });
  }

  /** Resolves once this member has applied all that is committed, such as a new password. */
  catchUp(): Promise<void> {
    return this.#handler.readBarrier();
  }

  /** Throws unless this caller may use SQL on this listener. */
  admit(access: SqlAccess): void {
    this.#admitted(access);
  }

  async close(): Promise<void> {
    await this.#runner?.close();
  }

  #admitted({ caller, host }: SqlAccess): QueryRunner {
    const { backend } = this.#handler;
    if (this.#runner === undefined) {
      throw new SqlError("SQL_DISABLED", `the operator can set ${setting}`);
    }
    // The explorer marks a visitor from another machine, whom it forwards over loopback.
    const isLocal = isLoopback({ host, port: 0 }) && caller.header("remote-visitor") === undefined;
    if (!isLocal && this.#access === "local") {
      throw new SqlError("SQL_DISABLED", `on a non-loopback address it needs ${setting}`);
    }
    if (!isLocal && !backend.machine.auth.isEnabled) {
      const remedy = "add one, and run `etcdctl auth enable`";
      throw new SqlError("SQL_DISABLED", `on a non-loopback address it needs a user; ${remedy}`);
    }
    if (backend.outOfService !== undefined) throw backend.outOfService;
    if (backend.status().isLearner) throw new ClusterError("LEARNER_UNSUPPORTED");
    this.#handler.assertKnown(caller);
    return this.#runner;
  }

  async #tablesOf(
    caller: Caller,
    { names, wantsAll }: Parameters<Source["tables"]>[0],
  ): Promise<readonly etcd.Table[]> {
    const handler = this.#handler;
    await handler.readBarrier();
    const { tables } = handler.backend.machine;
    const assertReadable = ({ prefix }: etcd.Table): void =>
      handler.assertPermitted({ range: requestOf(rangeOfPrefix(latin1FromBytes(prefix))) }, caller);
    const named = names.flatMap((name) => tables.get(name) ?? []);
    for (const table of named) assertReadable(table);
    if (!wantsAll && named.length === names.length) return named;
    return tables.list().filter((table) => {
      try {
        assertReadable(table);
        return true;
      } catch (error) {
        if (error instanceof ClusterError && error.code === "PERMISSION_DENIED") return false;
        throw error;
      }
    });
  }
}
