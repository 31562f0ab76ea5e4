import { count, text, type ReadSetting } from "../setting.ts";
import { tcpAddressOrNoneFromText, type TcpAddress } from "../values.ts";

export interface PostgresConfig {
  /** Undefined if the PostgreSQL protocol is off. */
  readonly listen: TcpAddress | undefined;
  /** A new home's address gives way to a PostgreSQL server, and to other nodes on the machine. */
  readonly isMovable: boolean;
  readonly connectionsMax: number;
}

const place = { file: "config.toml", section: "sql" } as const;
const addressDefault = { host: "127.0.0.1", port: 5432 } as const;
export const postgresAddressOfNewHome = `tcp://${addressDefault.host}:${addressDefault.port}`;

export function postgres(read: ReadSetting): PostgresConfig {
  const listen = read(
    place,
    text("postgres_laddr", {
      // An upgraded node must not take the port of the machine's PostgreSQL, which may start later.
      initial: "",
      about: "Address for PostgreSQL's clients; empty disables it. A new home has 127.0.0.1:5432.",
      wanted: `write an address such as "${postgresAddressOfNewHome}", or "" for none`,
      parse: tcpAddressOrNoneFromText,
    }),
  );
  return {
    listen,
    isMovable: listen?.host === addressDefault.host && listen.port === addressDefault.port,
    connectionsMax: read(
      place,
      count("max_connections", {
        initial: 100,
        min: 1,
        max: 1000,
        about: "PostgreSQL sessions at once; more are refused.",
      }),
    ),
  };
}

/** The listener whose address must be free, if there is one. */
export function postgresListeners(sql: {
  readonly access: string;
  readonly postgres: PostgresConfig;
}): readonly (readonly [key: string, address: TcpAddress])[] {
  const { listen, isMovable } = sql.postgres;
  const isFixed = sql.access !== "off" && listen !== undefined && !isMovable;
  return isFixed ? [["sql.postgres_laddr", listen]] : [];
}
