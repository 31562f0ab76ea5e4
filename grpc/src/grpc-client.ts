/**
 * Calls methods of a gRPC server: unary calls and streams. A connection that ends, or that the
 * server drains, is replaced by the next call. A call is sent again only if the server has declared
 * it unprocessed (RFC 9113 §8.7); after any other loss its error says that the outcome is unknown.
 */
import type { SecureClientSessionOptions } from "node:http2";
import type { Message } from "@pyralog/chain/codec";
import { Connection } from "./connection.ts";
import { clientLimits as limits } from "./limits.ts";
import { framed, MessageReader } from "./message-reader.ts";
import { RequestSender } from "./request-sender.ts";
import { ResponseStream } from "./response-stream.ts";
import { GrpcError } from "./status.ts";

export interface GrpcClientOptions {
  /** `http://HOST:PORT`, or `https://…` with the `tls` options. */
  readonly url: string;
  readonly tls?: SecureClientSessionOptions;
  readonly token?: string;
  readonly metadata?: Readonly<Record<string, string>>;
  /** How long the server may take to show that it speaks HTTP/2, once its name is resolved. */
  readonly connectMsMax?: number;
  /** Time limit for each response; the default exceeds the server's own limits. */
  readonly answerMsMax?: number;
  readonly pingIntervalMs?: number;
  /** What the server may send on one stream before it has been read. */
  readonly streamWindowBytes?: number;
}

export interface GrpcMethod<Request, Response> {
  readonly path: string;
  readonly request: Message<Request>;
  readonly response: Message<Response>;
  /** A larger answer is cancelled with `MESSAGE_TOO_LARGE`; 4 MiB unless given. */
  readonly answerBytesMax?: number;
  /** Overrides the client's time limit for each response. */
  readonly answerMsMax?: number;
  /** Headers for `call` and `exchange`. */
  readonly metadata?: Readonly<Record<string, string>>;
}

export interface GrpcStreamCall<Request> {
  readonly requests: AsyncIterable<Request> | Iterable<Request>;
  readonly signal: AbortSignal;
  readonly metadata?: Readonly<Record<string, string>>;
}

interface Sent extends Pick<GrpcStreamCall<never>, "metadata"> {
  readonly sender: RequestSender;
  readonly answerMsMax?: number;
}

export class GrpcClient {
  /** Sent with every later call. */
  token: string | undefined;
  readonly #options: GrpcClientOptions;
  readonly #connected: Promise<boolean>;
  #connections: Connection[] = [];
  #pingIntervalMs: number;
  #isShutDown = false;

  constructor(options: GrpcClientOptions) {
    this.#options = options;
    this.token = options.token;
    this.#pingIntervalMs = options.pingIntervalMs ?? limits.pingIntervalMs;
    this.#connected = this.#connection().connected;
  }

  /** Resolves with false where the connection fails before the server has spoken HTTP/2. */
  isConnected(): Promise<boolean> {
    return this.#connected;
  }

  get isClosed(): boolean {
    return !this.#connections.some(({ isUsable }) => isUsable);
  }

  close(): void {
    this.#isShutDown = true;
    for (const connection of this.#connections) connection.close();
  }

  /** As `close`, but calls that have sent all their requests get `graceMs` for their responses. */
  drain(graceMs: number): void {
    this.#isShutDown = true;
    for (const connection of this.#connections) connection.drain(graceMs);
  }

  /** @throws GrpcError with the server's status, or `STOPPED` if it does not respond */
  async call<Request, Response>(
    method: GrpcMethod<Request, Response>,
    request: Request,
  ): Promise<Response> {
    let answer: Response | undefined;
    // Read to the end: servers disconnect a client that resets stream after stream.
    for await (const each of this.exchange(method, [request])) answer ??= each;
    if (answer !== undefined) return answer;
    const message = "the answer is empty";
    throw new GrpcError({ code: "MESSAGE_INVALID", message, isOutcomeUnknown: true });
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
    const sender = new RequestSender(requests.map((one) => framed(method.request.encode(one))));
    const answerMsMax = method.answerMsMax ?? this.#options.answerMsMax ?? limits.patienceMs;
    const { path, metadata = {} } = method;
    yield* answersIn(this.#send(path, { sender, answerMsMax, metadata }), method);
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
    const sender = new RequestSender([framed(method.request.encode(request))], "open");
    yield* answersIn(this.#send(method.path, { sender }), method);
  }

  /**
   * Sends the requests as they come, without a time limit, until the server or the signal ends it.
   * @yields the answers
   * @throws GrpcError as `call`
   */
  stream<Request, Response>(
    method: GrpcMethod<Request, Response>,
    call: GrpcStreamCall<Request>,
  ): AsyncGenerator<Response> {
    return answersIn(this.streamBytes(method, call), method);
  }

  /**
   * As `stream`, for a proxy, which need not hold a whole response.
   * @yields the framed responses in pieces, as they arrive
   */
  async *streamBytes<Request>(
    method: Pick<GrpcMethod<Request, never>, "path" | "request">,
    { requests, signal, ...call }: GrpcStreamCall<Request>,
  ): AsyncGenerator<Uint8Array> {
    if (signal.aborted) throw new GrpcError({ code: "STOPPED", message: "the call is cancelled" });
    const frameOf = (request: Request): Uint8Array => framed(method.request.encode(request));
    async function* frames(): AsyncGenerator<Uint8Array> {
      for await (const request of requests) yield frameOf(request);
    }
    const sender =
      Array.isArray(requests) && requests.length === 1
        ? new RequestSender(requests.map((one) => frameOf(one)))
        : new RequestSender([], frames());
    const stop = (): void => sender.stop();
    signal.addEventListener("abort", stop);
    try {
      yield* this.#send(method.path, { ...call, sender });
    } finally {
      signal.removeEventListener("abort", stop);
    }
  }

  async *#send(path: string, sent: Sent): AsyncGenerator<Uint8Array> {
    try {
      const { response, first } = await this.#begin(path, sent);
      for (let chunk = first; chunk !== undefined; chunk = await response.read()) yield chunk;
    } finally {
      sent.sender.stop();
    }
  }

  /** Retries with new streams until the server accepts one. */
  async #begin(
    path: string,
    sent: Sent,
  ): Promise<{ readonly response: ResponseStream; readonly first: Uint8Array | undefined }> {
    const { sender, answerMsMax } = sent;
    for (let attempt = 1; ; attempt++) {
      const connection = this.#connection();
      const stream = connection.open(this.#headers(path, { ...sent, connection }));
      const response = new ResponseStream(stream, connection);
      if (answerMsMax !== undefined) response.limitSilence(answerMsMax);
      sender.attach(stream);
      try {
        return { response, first: await response.read() };
      } catch (error) {
        const isUnprocessed = error instanceof GrpcError && isUnsent(error);
        const isRefused = isUnprocessed && (await connection.connected);
        if (!isRefused || !sender.canReplay || attempt === limits.attemptsMax) throw error;
      }
    }
  }

  #connection(): Connection {
    if (this.#isShutDown) throw new GrpcError({ code: "STOPPED", message: "the connection ended" });
    const free = this.#connections.find((one) => one.isUsable && one.streamsLeft > 0);
    if (free !== undefined) return free;
    this.#connections = this.#connections.filter(({ isEnded }) => !isEnded);
    const usable = this.#connections.filter(({ isUsable }) => isUsable);
    if (usable.length >= limits.connectionsMax) {
      return usable.reduce((best, one) => (one.streamsLeft > best.streamsLeft ? one : best));
    }
    const { url, tls, connectMsMax, streamWindowBytes } = this.#options;
    const connection = new Connection({
      url,
      tls,
      connectMsMax: connectMsMax ?? limits.patienceMs,
      streamWindowBytes: streamWindowBytes ?? limits.streamWindowBytes,
      streamsMax: this.#connections.at(-1)?.streamsMax ?? Infinity,
      pingIntervalMs: this.#pingIntervalMs,
      onTooManyPings: () => (this.#pingIntervalMs *= 2),
    });
    this.#connections.push(connection);
    return connection;
  }

  /** @throws GrpcError if the headers are so large that sending them could end the connection */
  #headers(
    path: string,
    { metadata, connection }: Sent & { readonly connection: Connection },
  ): Record<string, string> {
    const headers = {
      ":method": "POST",
      ":path": path,
      "content-type": "application/grpc",
      te: "trailers",
      ...this.#options.metadata,
      ...metadata,
      ...(this.token === undefined ? {} : { token: this.token }),
    };
    // For `:scheme` and `:authority`, which Node adds.
    let bytes = 96 + this.#options.url.length;
    for (const [name, value] of Object.entries(headers)) bytes += name.length + value.length + 32;
    const { headerBytesMax } = connection;
    if (bytes <= headerBytesMax) return headers;
    const message = `grpc: request headers larger than max (${bytes} vs. ${headerBytesMax})`;
    throw new GrpcError({ code: "MESSAGE_TOO_LARGE", message });
  }
}

/** Whether the call failed before the server did anything for it, so that it may be sent again. */
export function isUnsent(error: GrpcError): boolean {
  return error.code === "STOPPED" && !error.isOutcomeUnknown;
}

/** @yields the responses in the bytes of a stream @throws GrpcError */
export async function* answersIn<Response>(
  chunks: AsyncIterable<Uint8Array>,
  method: Pick<GrpcMethod<never, Response>, "response" | "answerBytesMax">,
): AsyncGenerator<Response> {
  const reader = new MessageReader(method.answerBytesMax ?? limits.answerBytesDefault);
  for await (const chunk of chunks) {
    reader.push(chunk);
    for (let bytes; (bytes = received(() => reader.take())) !== undefined;) {
      yield method.response.decode(bytes);
    }
  }
  received(() => reader.end());
}

/** An undecodable response does not mean that the request failed. */
function received<Value>(read: () => Value): Value {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof GrpcError)) throw error;
    throw new GrpcError({ code: error.code, message: error.message, isOutcomeUnknown: true });
  }
}
