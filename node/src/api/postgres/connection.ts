/** Drives one session: its socket, its deadlines, and the cancellation of its query. */
import { randomBytes, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import type { Socket } from "node:net";
import { setImmediate } from "node:timers/promises";
import { TLSSocket } from "node:tls";
import { defined } from "@pyralog/chain/base";
import { postgresLimits as limits } from "./limits.ts";
import { fatal, PostgresError } from "./postgres-error.ts";
import type {
  Arguments,
  Description,
  Effect,
  Input,
  Login,
  Query,
  Rows,
} from "./protocol/effects.ts";
import { PostgresSession } from "./protocol/session.ts";
import { unlessAborted } from "./unless-aborted.ts";

/** What a client that has logged in may do. Each method may throw. */
export interface Account {
  verify(): void;
  describe(query: Query, signal: AbortSignal): Promise<Description>;
  execute(
    bound: { readonly query: Query; readonly arguments: Arguments },
    signal: AbortSignal,
  ): Promise<Rows>;
}

export interface Attempt extends Login {
  readonly password: string | undefined;
  readonly remoteAddress: string;
  readonly isTls: boolean;
  /** Of the client's verified certificate. */
  readonly commonName: string | undefined;
}

/** What a connection needs of its server. */
export interface Host {
  readonly secure: ((socket: Socket) => Promise<Socket>) | undefined;
  /** Undefined if the attempt needs a password. */
  logIn(attempt: Attempt): Promise<Account | undefined>;
  /** Throws if there is no room for another session, or for another result. */
  assertRoom(what: "session" | "result"): void;
  cancel(key: Uint8Array): void;
  explain(error: unknown): PostgresError;
}

const done: Input = { kind: "done" };
/** How long a closed connection's last message may take to leave. */
const lingerMs = 1000;

export class Connection {
  readonly #key = randomBytes(8);
  readonly #host: Host;
  readonly #session: PostgresSession;
  readonly #ended = new AbortController();
  #socket: Socket;
  #account: Account | undefined;
  #query: AbortController | undefined;
  #deadline: NodeJS.Timeout | undefined;

  constructor(socket: Socket, host: Host) {
    // The first half is a process id, which clients read as a positive number.
    this.#key.writeUInt8(this.#key.readUInt8() >> 1);
    this.#host = host;
    this.#session = new PostgresSession({ hasTls: host.secure !== undefined });
    this.#socket = this.#watched(socket);
    this.#endAfter(limits.loginMsMax, "the login took too long");
  }

  get isLoggedIn(): boolean {
    return this.#account !== undefined;
  }

  get unsentBytes(): number {
    return this.#session.unsentBytes;
  }

  async run(): Promise<void> {
    try {
      for (let effect = this.#session.step(done); effect.kind !== "close";) {
        const input = await this.#perform(effect).catch((error: unknown): Input => ({
          kind: "failed",
          error: this.#host.explain(error),
        }));
        effect = this.#session.step(input);
      }
    } finally {
      this.end(fatal("adminShutdown", "the connection has ended"));
      this.#socket.end();
    }
  }

  /** Does nothing if the key is another session's, or if no query runs. */
  cancel(key: Uint8Array): void {
    if (key.length !== this.#key.length || !timingSafeEqual(key, this.#key)) return;
    this.#query?.abort(
      new PostgresError("queryCanceled", "canceling statement due to user request"),
    );
  }

  /** The session tells its client the reason, which is a fatal error. */
  end(reason: PostgresError): void {
    clearTimeout(this.#deadline);
    this.#ended.abort(reason);
    this.#query?.abort(reason);
    setTimeout(() => this.#socket.destroy(), lingerMs).unref();
  }

  async #perform(effect: Exclude<Effect, { kind: "close" }>): Promise<Input> {
    const { signal } = this.#ended;
    if (effect.kind === "write") return this.#write(effect.bytes);
    signal.throwIfAborted();
    switch (effect.kind) {
      case "read":
        return { kind: "bytes", bytes: await this.#read() };
      case "startTls": {
        const secure = defined(this.#host.secure, "the session was told of TLS");
        this.#socket = this.#watched(await unlessAborted(secure(this.#socket), signal));
        return done;
      }
      case "cancel":
        this.#host.cancel(effect.key);
        return done;
      case "logIn":
        return this.#logIn(effect.login, effect.password);
      case "verify":
        defined(this.#account, "the login came first").verify();
        return done;
      case "describe":
      case "execute":
        return this.#ask(effect);
    }
  }

  async #read(): Promise<Uint8Array> {
    this.#watchUnsent();
    // A client that sends without pause must not keep the thread to itself.
    if (this.#socket.readableLength > 0) await setImmediate();
    for (;;) {
      const bytes: Uint8Array | null = this.#socket.read();
      if (bytes !== null) return bytes;
      const { signal } = this.#ended;
      await once(this.#socket, "readable", { signal }).catch(() => signal.throwIfAborted());
    }
  }

  async #write(bytes: Uint8Array): Promise<Input> {
    this.#watchUnsent();
    if (this.#socket.writable && !this.#socket.write(bytes)) {
      const { signal } = this.#ended;
      await once(this.#socket, "drain", { signal }).catch(() => undefined);
    }
    if (bytes.length < limits.outputBytes) return done;
    await setImmediate();
    if (this.#session.unsentBytes > 0) this.#ended.signal.throwIfAborted();
    return done;
  }

  async #logIn(login: Login, password: string | undefined): Promise<Input> {
    const socket = this.#socket;
    const isTls = socket instanceof TLSSocket;
    const name: unknown = isTls && socket.authorized && socket.getPeerCertificate().subject?.CN;
    const commonName = typeof name === "string" ? name : undefined;
    const attempt = {
      ...login,
      password,
      isTls,
      commonName,
      remoteAddress: socket.remoteAddress ?? "",
    };
    const account = await unlessAborted(this.#host.logIn(attempt), this.#ended.signal);
    if (account === undefined) return { kind: "needsPassword" };
    this.#host.assertRoom("session");
    this.#account = account;
    clearTimeout(this.#deadline);
    return { kind: "loggedIn", key: this.#key };
  }

  async #ask(effect: Extract<Effect, { kind: "describe" | "execute" }>): Promise<Input> {
    const account = defined(this.#account, "the login came first");
    const [{ query }, running] = [effect, new AbortController()];
    const late = (): void =>
      running.abort(
        new PostgresError("queryCanceled", "canceling statement due to statement timeout"),
      );
    const timer = query.timeoutMs === 0 ? undefined : setTimeout(late, query.timeoutMs);
    clearTimeout(this.#deadline);
    this.#query = running;
    try {
      if (effect.kind === "describe") {
        return { kind: "description", description: await account.describe(query, running.signal) };
      }
      this.#host.assertRoom("result");
      const rows = await account.execute(effect, running.signal);
      // The queries that waited with this one may have taken the room.
      this.#host.assertRoom("result");
      return { kind: "rows", rows };
    } finally {
      clearTimeout(timer);
    }
  }

  #watchUnsent(): void {
    if (!this.isLoggedIn) return;
    clearTimeout(this.#deadline);
    if (this.unsentBytes === 0) return;
    this.#endAfter(limits.unsentMsMax, "the client has stopped fetching an open result");
  }

  #endAfter(delayMs: number, why: string): void {
    const end = (): void => this.end(fatal("queryCanceled", `terminating connection: ${why}`));
    this.#deadline = setTimeout(end, delayMs).unref();
  }

  #watched(socket: Socket): Socket {
    const lost = (): void => this.end(fatal("adminShutdown", "the client has gone"));
    return socket.on("error", lost).once("close", lost);
  }
}
