/** The listener for PostgreSQL's clients. It bounds its connections and their results. */
import { once } from "node:events";
import { createServer, type Server, type Socket } from "node:net";
import { assert } from "@pyralog/chain/base";
import { grpcLimits, TlsAcceptor, type TlsSettings } from "#api/grpc";
import type { Log } from "#ports";
import { Connection, type Host } from "./connection.ts";
import { explainError } from "./explain-error.ts";
import { postgresLimits as limits } from "./limits.ts";
import { fatal, PostgresError } from "./postgres-error.ts";

export interface PostgresServerOptions {
  readonly accounts: Pick<Host, "logIn"> & { close(): void };
  readonly tls?: TlsSettings | undefined;
  readonly connectionsMax: number;
  readonly log: Log;
}

export class PostgresServer {
  readonly #options: PostgresServerOptions;
  readonly #server: Server;
  /** In the order of their arrival. */
  readonly #connections = new Set<Connection>();

  constructor(options: PostgresServerOptions) {
    this.#options = options;
    const host: Host = {
      secure: options.tls && securing(options.tls),
      logIn: (attempt) => options.accounts.logIn(attempt),
      assertRoom: (what) => (what === "session" ? this.#assertSessions() : this.#assertResults()),
      cancel: (key) => this.#connections.forEach((connection) => connection.cancel(key)),
      explain: (error) => explainError(error, options.log),
    };
    const keepAlive = { keepAlive: true, keepAliveInitialDelay: grpcLimits.tcpKeepAliveMs };
    this.#server = createServer({ noDelay: true, ...keepAlive }, (socket) => {
      void this.#serve(new Connection(socket, host));
    });
    // As many again may be closing.
    this.#server.maxConnections = options.connectionsMax + 2 * limits.loginsMax;
  }

  /** May be called again after a failure. @throws the system's error */
  async listen({ host, port }: { readonly host: string; readonly port: number }): Promise<void> {
    await once(this.#server.listen({ host, port }), "listening");
    this.#server.on("error", ({ message: reason }) => {
      this.#options.log.write("warn", "The PostgreSQL port refuses connections.", { reason });
    });
  }

  get port(): number {
    const address = this.#server.address();
    assert(typeof address === "object" && address !== null, "the server listens");
    return address.port;
  }

  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve));
    const reason = fatal("adminShutdown", "terminating connection because the node is stopping");
    for (const connection of this.#connections) connection.end(reason);
    this.#options.accounts.close();
    await closed;
  }

  async #serve(connection: Connection): Promise<void> {
    this.#connections.add(connection);
    // Clients that never log in must not keep out those that do.
    const logins = [...this.#connections].filter(({ isLoggedIn }) => !isLoggedIn);
    if (logins.length > limits.loginsMax) {
      logins[0]?.end(fatal("tooManyConnections", "too many clients are logging in"));
    }
    try {
      await connection.run();
    } catch (error) {
      this.#options.log.write("error", "A PostgreSQL session has failed.", { error });
    }
    this.#connections.delete(connection);
  }

  #assertSessions(): void {
    const sessions = [...this.#connections].filter(({ isLoggedIn }) => isLoggedIn);
    if (sessions.length < this.#options.connectionsMax) return;
    const hint = "Close some, or raise max_connections under [sql] in config.toml.";
    throw fatal("tooManyConnections", "sorry, too many clients already").with({ hint });
  }

  #assertResults(): void {
    const bytes = [...this.#connections].reduce((sum, { unsentBytes }) => sum + unsentBytes, 0);
    if (bytes < limits.unsentBytesMax) return;
    const message = `clients have yet to fetch ${limits.unsentBytesMax / 2 ** 20} MiB of results`;
    throw new PostgresError("outOfMemory", message).with({
      hint: "Close open cursors, or try again.",
    });
  }
}

/** A failed handshake closes the socket, and leaves the promise pending. */
function securing(tls: TlsSettings): (socket: Socket) => Promise<Socket> {
  const waiting = new Map<string, (secured: Socket) => void>();
  const acceptor = new TlsAcceptor({
    tls,
    protocols: ["postgresql"],
    secured: (socket) => waiting.get(endsOf(socket))?.(socket),
  });
  return (socket) =>
    new Promise((resolve) => {
      const ends = endsOf(socket);
      waiting.set(ends, resolve);
      socket.once("close", () => waiting.get(ends) === resolve && waiting.delete(ends));
      acceptor.accept(socket);
    });
}

/** The same for a socket and for the TLS socket over it. */
function endsOf(socket: Socket): string {
  return `${socket.localAddress} ${socket.remoteAddress} ${socket.remotePort}`;
}
