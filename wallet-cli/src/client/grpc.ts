/** Calls of a cluster's data API: gRPC over HTTP/2, one message at a time. */
import type { IncomingHttpHeaders } from "node:http";
import { connect, constants, type ClientHttp2Session, type ClientHttp2Stream } from "node:http2";
import type { SecureContextOptions } from "node:tls";
import { etcd, type Message } from "@pyralog/chain/codec";
import { ClientError } from "./client-error.ts";

export interface Method<Request, Response> {
  /** `etcdserverpb.KV/Put` */
  readonly path: string;
  readonly request: Message<Request>;
  readonly response: Message<Response>;
  /** A larger answer is cancelled with the status `resourceExhausted`. */
  readonly answerBytesMax?: number;
}

interface User {
  readonly name: string;
  readonly password: string;
}

const headerBytes = 5;
const timeoutMs = 10_000;
const { NGHTTP2_CANCEL } = constants;
const authenticate = {
  path: "etcdserverpb.Auth/Authenticate",
  request: etcd.authenticateRequestWire,
  response: etcd.authenticateResponseWire,
};

export class DataNode {
  readonly address: string;
  /** Goes along with every call, once a user is known by it. */
  token: string | undefined;
  readonly #session: ClientHttp2Session;
  #user: User | undefined;
  #failure: Error | undefined;

  /** @param address `host:port`, with `https://` before it where certificates are wanted */
  constructor(address: string, tls: SecureContextOptions = {}) {
    this.address = address;
    this.#session = connect(address.includes("://") ? address : `http://${address}`, tls);
    // Each call that is open, or comes later, meets the same failure and reports it.
    this.#session.on("error", (error) => (this.#failure ??= error));
    // A call cannot give up by itself before there is a connection.
    const giveUp = setTimeout(() => this.close(), timeoutMs);
    const calm = (): void => clearTimeout(giveUp);
    this.#session.once("connect", calm).once("close", calm);
  }

  /** Whether it can be connected to; asked before anything else. */
  isThere(): Promise<boolean> {
    return new Promise((resolve) => {
      this.#session.once("connect", () => resolve(true)).once("close", () => resolve(false));
    });
  }

  /** Later calls are made as this user, who signs in again when the token has expired. */
  async signIn(user: User): Promise<void> {
    this.token = undefined;
    this.token = (await this.#callOnce(authenticate, user)).token;
    this.#user = user;
  }

  /** @throws ClientError `NODE_UNREACHABLE`, `DATA_REFUSED` */
  async call<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
  ): Promise<Response> {
    try {
      return await this.#callOnce(method, request);
    } catch (error) {
      if (this.#user === undefined || !isTokenStale(error)) throw error;
      await this.signIn(this.#user);
      return await this.#callOnce(method, request);
    }
  }

  async #callOnce<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
  ): Promise<Response> {
    const stream = this.#open(method.path);
    stream.setTimeout(timeoutMs, () => stream.close(NGHTTP2_CANCEL));
    stream.end(framed(method.request.encode(request)));
    let answer: Response | undefined;
    // To its end: a server takes who cuts off call after call for an attacker, and hangs up.
    for await (const bytes of this.#messages(stream, method.answerBytesMax)) {
      answer ??= method.response.decode(bytes);
    }
    if (answer === undefined) throw this.#unreachable();
    return answer;
  }

  /** @yields every answer until the stream ends @throws ClientError as `call` */
  async *follow<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
  ): AsyncGenerator<Response> {
    const stream = this.#open(method.path);
    stream.write(framed(method.request.encode(request)));
    for await (const bytes of this.#messages(stream)) yield method.response.decode(bytes);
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
    const stream = this.#open(method.path);
    stream.setTimeout(timeoutMs, () => stream.close(NGHTTP2_CANCEL));
    for (const request of requests) stream.write(framed(method.request.encode(request)));
    stream.end();
    let answers = 0;
    for await (const bytes of this.#messages(stream)) {
      answers++;
      yield method.response.decode(bytes);
    }
    if (answers < requests.length) throw this.#unreachable();
  }

  close(): void {
    this.#session.destroy();
  }

  #open(path: string): ClientHttp2Stream {
    if (this.#session.destroyed || this.#session.closed) throw this.#unreachable();
    return this.#session.request({
      ":method": "POST",
      ":path": `/${path}`,
      "content-type": "application/grpc",
      te: "trailers",
      ...(this.token === undefined ? {} : { token: this.token }),
    });
  }

  async *#messages(stream: ClientHttp2Stream, bytesMax = Infinity): AsyncGenerator<Uint8Array> {
    const told = { status: "", text: "" };
    const note = (headers: IncomingHttpHeaders): void => {
      const { "grpc-status": status, "grpc-message": text } = headers;
      if (typeof status === "string") told.status = status;
      if (typeof text === "string") told.text = text;
    };
    stream.on("response", note);
    stream.on("trailers", note);
    try {
      yield* framesIn(stream, bytesMax);
    } catch (cause) {
      if (cause instanceof ClientError) throw cause;
      // A server that refuses a stream resets it after its status, if requests are still coming.
      if (told.status === "" || told.status === "0") throw this.#unreachable(cause);
    }
    if (told.status === "") throw this.#unreachable();
    if (told.status === "0") return;
    throw new ClientError({
      code: "DATA_REFUSED",
      message: decodeURIComponent(told.text),
      facts: { status: told.status },
    });
  }

  #unreachable(cause?: unknown): ClientError {
    return new ClientError({
      code: "NODE_UNREACHABLE",
      message: `no cluster answers at ${this.address}${remedyFor(this.#failure ?? cause)}`,
      facts: { address: this.address },
      cause,
    });
  }
}

const statuses = { resourceExhausted: "8", unimplemented: "12", unavailable: "14" } as const;

/** Whether the error is a refusal with this gRPC status. */
export function hasStatus(error: unknown, status: keyof typeof statuses): boolean {
  return error instanceof ClientError && error.facts["status"] === statuses[status];
}

/** The server refuses such a request before it does anything, so it can be sent again. */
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

async function* framesIn(stream: ClientHttp2Stream, bytesMax: number): AsyncGenerator<Uint8Array> {
  let chunks: Buffer[] = [];
  let [length, wanted] = [0, headerBytes];
  for await (const chunk of stream) {
    chunks.push(chunk);
    length += chunk.length;
    // Joined only when a message is whole: a large one comes in thousands of chunks.
    if (length < wanted) continue;
    let rest = Buffer.concat(chunks);
    for (wanted = endOf(rest); rest.length >= wanted; wanted = endOf(rest)) {
      yield new Uint8Array(rest.subarray(headerBytes, wanted));
      rest = rest.subarray(wanted);
    }
    if (wanted > bytesMax) {
      const message = `the answer has more than ${bytesMax} bytes`;
      const facts = { status: statuses.resourceExhausted };
      throw new ClientError({ code: "DATA_REFUSED", message, facts });
    }
    [chunks, length] = [[rest], rest.length];
  }
}

/** Where the first message ends: beyond what is there, if its length has not come either. */
function endOf(bytes: Buffer): number {
  return bytes.length < headerBytes ? headerBytes : headerBytes + bytes.readUInt32BE(1);
}

/** One byte that says it is not compressed, and the length. */
function framed(message: Uint8Array): Buffer {
  const frame = Buffer.alloc(headerBytes + message.length);
  frame.writeUInt32BE(message.length, 1);
  frame.set(message, headerBytes);
  return frame;
}
