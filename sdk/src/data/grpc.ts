/** A cluster's data API as the wallet calls it: as a user, with errors that name a remedy. */
import type { SecureContextOptions } from "node:tls";
import {
  authenticate,
  GrpcClient,
  GrpcError,
  outcomeUnknownText,
  statusCode,
  type GrpcMethod,
} from "@pyralog/grpc";
import { ClientError } from "#client";

/** Its path has no leading slash: `etcdserverpb.KV/Put`. Answers are unlimited by default. */
export type Method<Request, Response> = GrpcMethod<Request, Response>;

interface User {
  readonly name: string;
  readonly password: string;
}

const timeoutMs = 10_000;

export class DataNode {
  readonly address: string;
  readonly #client: GrpcClient;
  #user: User | undefined;

  /** @param address `host:port`, prefixed with `https://` for TLS */
  constructor(address: string, tls: SecureContextOptions = {}) {
    this.address = address;
    const url = address.includes("://") ? address : `http://${address}`;
    this.#client = new GrpcClient({ url, tls, connectMsMax: timeoutMs, answerMsMax: timeoutMs });
  }

  /** Whether the endpoint accepts a connection. Call this first. */
  isThere(): Promise<boolean> {
    return this.#client.isConnected();
  }

  get isClosed(): boolean {
    return this.#client.isClosed;
  }

  /** Later calls are made as this user, who signs in again when the token has expired. */
  async signIn(user: User): Promise<void> {
    this.#client.token = undefined;
    this.#client.token = (await this.#callOnce(authenticate, user)).token;
    this.#user = user;
  }

  /** @throws ClientError `NODE_UNREACHABLE`, `DATA_REFUSED` */
  async call<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
  ): Promise<Response> {
    try {
      return await this.#callOnce(completed(method), request);
    } catch (error) {
      if (this.#user === undefined || !isTokenStale(error)) throw error;
      await this.signIn(this.#user);
      return await this.#callOnce(completed(method), request);
    }
  }

  /** @yields every answer until the stream ends @throws ClientError as `call` */
  async *follow<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
  ): AsyncGenerator<Response> {
    try {
      yield* this.#client.follow(completed(method), request);
    } catch (error) {
      throw this.#explained(error);
    }
  }

  /** @yields every answer until the stream or the signal ends it @throws ClientError as `call` */
  async *stream<Request, Response>(
    method: Method<Request, Response>,
    call: {
      readonly requests: readonly Request[];
      readonly signal: AbortSignal;
      readonly metadata: Readonly<Record<string, string>>;
    },
  ): AsyncGenerator<Response> {
    try {
      yield* this.#client.stream(completed(method), call);
    } catch (error) {
      throw this.#explained(error);
    }
  }

  /**
   * Sends all requests on one stream without waiting.
   * @yields the answer to each, in order
   * @throws ClientError as `call`, also if an answer is missing
   */
  async *exchange<Request, Response>(
    method: Method<Request, Response>,
    requests: readonly Request[],
  ): AsyncGenerator<Response> {
    let answers = 0;
    try {
      for await (const answer of this.#client.exchange(completed(method), requests)) {
        answers++;
        yield answer;
      }
    } catch (error) {
      throw this.#explained(error);
    }
    if (answers < requests.length) throw this.#unreachable({ isOutcomeUnknown: true });
  }

  close(): void {
    this.#client.close();
  }

  async #callOnce<Request, Response>(
    method: GrpcMethod<Request, Response>,
    request: Request,
  ): Promise<Response> {
    try {
      return await this.#client.call(method, request);
    } catch (error) {
      throw this.#explained(error);
    }
  }

  #explained(error: unknown): unknown {
    if (!(error instanceof GrpcError)) return error;
    if (error.code === "STOPPED" || error.code === "MESSAGE_INVALID") {
      return this.#unreachable(error);
    }
    const facts = { status: String(error.status) };
    return new ClientError({ code: "DATA_REFUSED", message: error.message, facts });
  }

  #unreachable(failure: Pick<GrpcError, "cause" | "isOutcomeUnknown">): ClientError {
    const { cause, isOutcomeUnknown } = failure;
    const outcome = isOutcomeUnknown ? `; ${outcomeUnknownText}` : "";
    return new ClientError({
      code: "NODE_UNREACHABLE",
      message: `no cluster answers at ${this.address}${remedyFor(cause)}${outcome}`,
      facts: { address: this.address },
      cause,
    });
  }
}

export function hasStatus(error: unknown, status: keyof typeof statusCode): boolean {
  return error instanceof ClientError && error.facts["status"] === String(statusCode[status]);
}

function completed<Request, Response>(
  method: Method<Request, Response>,
): GrpcMethod<Request, Response> {
  return { answerBytesMax: Infinity, ...method, path: `/${method.path}` };
}

/** A request refused for a stale token had no effect, so it can be sent again. */
export function isTokenStale(error: unknown): boolean {
  return error instanceof ClientError && /invalid auth token|auth store is old/.test(error.message);
}

function remedyFor(failure: unknown): string {
  const code = failure instanceof Error && "code" in failure ? String(failure.code) : "";
  if (/CERT|SSL|TLS|UNABLE_TO_/.test(code) && failure instanceof Error) {
    const reason = "reason" in failure ? String(failure.reason) : failure.message;
    return ` (TLS: ${reason}); check the endpoint's scheme, --cacert, --cert and --key`;
  }
  if (/^(?:|ERR_HTTP2_.*|ECONNRESET|EPIPE)$/.test(code)) {
    return (
      " (the connection ended or timed out); check that the node runs, and if it requires TLS " +
      "pass --cacert, and --cert with --key"
    );
  }
  return (
    "; start a local network with `npx pyralog-testnet start`, or name another address with " +
    "--endpoint HOST:PORT"
  );
}
