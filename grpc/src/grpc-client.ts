/** Calls methods of a gRPC server over one connection: unary calls and streams. */
import dns from "node:dns";
import {
  connect,
  constants,
  type ClientHttp2Session,
  type ClientHttp2Stream,
  type IncomingHttpHeaders,
  type SecureClientSessionOptions,
} from "node:http2";
import type { LookupFunction } from "node:net";
import { unescape } from "node:querystring";
import type { Message } from "@pyralog/chain/codec";
import { framed, MessageReader } from "./message-reader.ts";
import { GrpcError } from "./status.ts";

export interface GrpcClientOptions {
  /** `http://HOST:PORT`, or `https` with what the server must show. */
  readonly url: string;
  readonly tls?: SecureClientSessionOptions;
  /** Says who asks, where the server wants to know. */
  readonly token?: string;
  /** Headers that every call carries. */
  readonly metadata?: Readonly<Record<string, string>>;
  /** How long the server may take to show that it speaks HTTP/2, once its name is resolved. */
  readonly connectMsMax?: number;
  /** How long each answer may take; longer than the server needs unless given. */
  readonly answerMsMax?: number;
}

export interface GrpcMethod<Request, Response> {
  readonly path: string;
  readonly request: Message<Request>;
  readonly response: Message<Response>;
  /** A larger answer is cancelled with `MESSAGE_TOO_LARGE`; 4 MiB unless given. */
  readonly answerBytesMax?: number;
  /** How long each answer may take, if not as long as the client allows. */
  readonly answerMsMax?: number;
}

const patienceMs = 15_000;
const answerBytesDefault = 4 * 1024 * 1024;

export class GrpcClient {
  /** Goes along with every later call. */
  token: string | undefined;
  readonly #session: ClientHttp2Session;
  readonly #metadata: Readonly<Record<string, string>>;
  readonly #connected: Promise<boolean>;
  readonly #giveUp: NodeJS.Timeout;
  readonly #answerMsMax: number;
  #failure: Error | undefined;

  constructor(options: GrpcClientOptions) {
    const { url, tls, token, connectMsMax = patienceMs, answerMsMax = patienceMs } = options;
    this.#answerMsMax = answerMsMax;
    this.#metadata = options.metadata ?? {};
    this.token = token;
    let isResolving = false;
    this.#giveUp = setTimeout(() => {
      if (!isResolving) this.#session.destroy(timeout(`no connection in ${connectMsMax} ms`));
    }, connectMsMax);
    // The resolver has time limits of its own.
    const lookup: LookupFunction = (...[name, wanted, done]) => {
      isResolving = true;
      dns.lookup(name, wanted, (...found) => {
        isResolving = false;
        if (!this.#session.destroyed) this.#giveUp.refresh();
        done(...found);
      });
    };
    this.#session = connect(url, { ...serverNameOf(url), ...tls, lookup });
    this.#session.on("error", (error) => {
      this.#failure ??= error;
    });
    // Not `connect`: the system accepts connections also for a server that hangs.
    this.#connected = new Promise((resolve) => {
      this.#session.once("remoteSettings", () => resolve(true)).once("close", () => resolve(false));
    });
    void this.#connected.then(() => clearTimeout(this.#giveUp));
  }

  /** Resolves with false where the connection fails before the server has spoken HTTP/2. */
  isConnected(): Promise<boolean> {
    return this.#connected;
  }

  /** Whether the connection has ended, so that no call can be sent. */
  get isClosed(): boolean {
    return this.#session.destroyed || this.#session.closed;
  }

  close(): void {
    clearTimeout(this.#giveUp);
    this.#session.destroy();
  }

  /** @throws GrpcError with the server's status, or `STOPPED` where nobody answers */
  async call<Request, Response>(
    method: GrpcMethod<Request, Response>,
    request: Request,
  ): Promise<Response> {
    let answer: Response | undefined;
    // Read to the end: servers disconnect a client that resets stream after stream.
    for await (const each of this.exchange(method, [request])) answer ??= each;
    if (answer !== undefined) return answer;
    throw new GrpcError({ code: "MESSAGE_INVALID", message: "the answer is empty" });
  }

  /**
   * Sends all requests on one stream without waiting, and ends it.
   * @yields the answers
   * @throws GrpcError as `call`
   */
  async *exchange<Request, Response>(
    method: GrpcMethod<Request, Response>,
    requests: readonly Request[],
  ): AsyncGenerator<Response> {
    const frames = requests.map((request) => framed(method.request.encode(request)));
    const stream = this.#open(method.path);
    const { answerMsMax = this.#answerMsMax } = method;
    const giveUp = (): void => {
      stream.close(constants.NGHTTP2_CANCEL);
      stream.destroy(timeout(`no answer in ${answerMsMax} ms`));
    };
    void this.#connected.then(() => stream.setTimeout(answerMsMax, giveUp));
    for (const frame of frames.slice(0, -1)) stream.write(frame);
    stream.end(frames.at(-1));
    yield* this.#answers(stream, method);
  }

  /**
   * Sends one request and keeps the stream open, without a time limit.
   * @yields the answers
   * @throws GrpcError as `call`
   */
  async *follow<Request, Response>(
    method: GrpcMethod<Request, Response>,
    request: Request,
  ): AsyncGenerator<Response> {
    const stream = this.#open(method.path);
    stream.write(framed(method.request.encode(request)));
    yield* this.#answers(stream, method);
  }

  /**
   * Sends the requests as they come, without a time limit, until the server or the signal ends it.
   * @yields the answers
   * @throws GrpcError as `call`
   */
  async *stream<Request, Response>(
    method: GrpcMethod<Request, Response>,
    call: {
      readonly requests: AsyncIterable<Request> | Iterable<Request>;
      readonly signal: AbortSignal;
      /** Headers of this call alone. */
      readonly metadata?: Readonly<Record<string, string>>;
    },
  ): AsyncGenerator<Response> {
    const { requests, signal, metadata } = call;
    const stream = this.#open(method.path, metadata);
    const cancel = (): void => {
      stream.close(constants.NGHTTP2_CANCEL);
      stream.destroy();
    };
    const send = async (): Promise<void> => {
      for await (const request of requests) {
        if (stream.destroyed) return;
        const frame = framed(method.request.encode(request));
        await new Promise((resolve) => {
          stream.write(frame, resolve);
        });
      }
      stream.end();
    };
    signal.addEventListener("abort", cancel);
    if (signal.aborted) cancel();
    else send().catch(cancel);
    try {
      yield* this.#answers(stream, method);
    } finally {
      signal.removeEventListener("abort", cancel);
    }
  }

  #open(path: string, metadata?: Readonly<Record<string, string>>): ClientHttp2Stream {
    if (this.isClosed) throw this.#stopped();
    return this.#session.request({
      ":method": "POST",
      ":path": path,
      "content-type": "application/grpc",
      te: "trailers",
      ...this.#metadata,
      ...metadata,
      ...(this.token === undefined ? {} : { token: this.token }),
    });
  }

  async *#answers<Request, Response>(
    stream: ClientHttp2Stream,
    { response, answerBytesMax = answerBytesDefault }: GrpcMethod<Request, Response>,
  ): AsyncGenerator<Response> {
    const reader = new MessageReader(answerBytesMax);
    for await (const chunk of this.#chunks(stream)) {
      reader.push(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.length));
      for (let bytes = reader.take(); bytes !== undefined; bytes = reader.take()) {
        yield response.decode(bytes);
      }
    }
    reader.end();
  }

  /** @yields the bytes of the answers @throws GrpcError unless the status is OK */
  async *#chunks(stream: ClientHttp2Stream): AsyncGenerator<Uint8Array> {
    const headers: IncomingHttpHeaders = {};
    const note = (more: IncomingHttpHeaders): void => void Object.assign(headers, more);
    stream.on("response", note).on("trailers", note);
    const isRefused = (): boolean => (headers["grpc-status"] ?? "0") !== "0";
    try {
      yield* stream;
    } catch (cause) {
      // A server that refuses a stream resets it after its status, if requests are still coming.
      if (!isRefused()) throw this.#stopped(cause);
    }
    if (headers["grpc-status"] === undefined) throw this.#stopped();
    if (!isRefused()) return;
    const status = Number(headers["grpc-status"]);
    const message = unescape(String(headers["grpc-message"] ?? `status ${status}`));
    throw new GrpcError({ code: "REFUSED", status, message });
  }

  #stopped(cause?: unknown): GrpcError {
    const isCutOff =
      cause instanceof Error && "code" in cause && cause.code === "ERR_STREAM_PREMATURE_CLOSE";
    const reason = this.#failure ?? (isCutOff ? undefined : cause);
    const message = reason instanceof Error ? reason.message : "the connection ended";
    return new GrpcError({ code: "STOPPED", message, cause: reason });
  }
}

function timeout(message: string): Error {
  return Object.assign(new Error(message), { name: "TimeoutError" });
}

/** Go refuses a TLS server name with a trailing dot (RFC 6066 §3), and Node would send it. */
function serverNameOf(url: string): { readonly servername?: string } {
  const { hostname } = new URL(url);
  return hostname.endsWith(".") ? { servername: hostname.slice(0, -1) } : {};
}
