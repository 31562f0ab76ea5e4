/** Serves PostgreSQL's clients, with the data port's users, certificate and query processes. */
import type { SqlQueries } from "#api/etcd";
import type { TlsSettings } from "#api/grpc";
import { Accounts, postgresLimits, PostgresServer } from "#api/postgres";
import type { ClusterBackend } from "#cluster/machine";
import { textFromTcpAddress, type SqlConfig } from "#config";
import type { Log } from "#ports";
import { listenAt } from "./listening.ts";

interface Parts {
  readonly backend: ClusterBackend;
  readonly queries: SqlQueries;
  readonly tls?: TlsSettings | undefined;
  readonly log: Log;
}

/**
 * Undefined if it is off, or if the default port and those after it are taken.
 * @throws PortError `LISTEN_FAILED` for another address
 */
export async function openPostgres(
  sql: SqlConfig,
  parts: Parts,
): Promise<PostgresServer | undefined> {
  const { listen, isMovable, connectionsMax } = sql.postgres;
  if (listen === undefined || sql.access === "off") return undefined;
  const { tls, log } = parts;
  const accounts = new Accounts({ ...parts, sql, host: listen.host, hasTls: tls !== undefined });
  const server = new PostgresServer({ accounts, tls, connectionsMax, log });
  for (let offset = 0; offset < postgresLimits.portsTried; offset++) {
    const wanted = { ...listen, port: listen.port + offset };
    try {
      await listenAt(wanted, { listen: () => server.listen(wanted) });
    } catch (error) {
      if (isMovable) continue;
      throw error;
    }
    const address = textFromTcpAddress(wanted);
    if (offset > 0) log.write("info", "the PostgreSQL port was taken, and has moved", { address });
    return server;
  }
  const remedy = "write a free address as sql.postgres_laddr";
  log.write("warn", "PostgreSQL's clients are not served here", { port: listen.port, remedy });
  return undefined;
}
