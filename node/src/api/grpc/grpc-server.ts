/**
 * gRPC over HTTP/2, without a library of it: `node:http2` brings frames, windows, PING and GOAWAY,
 * and what gRPC adds is a few headers. It knows no service; methods come by their paths. Requests
 * that are not gRPC, over either version of HTTP, go to a handler of their own.
 */
import { createServer as createHttp1Server, type IncomingMessage } from "node:http";
import {
  createServer as createHttp2Server,
  Http2ServerRequest,
  Http2ServerResponse,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
  type ServerOptions,
} from "node:http2";
import type { AddressInfo, Socket } from "node:net";
import type { Writable } from "node:stream";
import { TLSSocket } from "node:tls";
import { Calls, type CallsOptions } from "./calls.ts";
import type { TlsSettings } from "./certificates.ts";
import { GrpcTransport } from "./grpc-transport.ts";
import { grpcLimits as limits } from "./limits.ts";
import { Listener } from "./listener.ts";

export interface GrpcServerOptions extends CallsOptions {
  readonly host: string;
  readonly port: number;
  readonly tls?: TlsSettings | undefined;
  readonly messageBytesMax: number;
  /** Answers what is not gRPC. */
  readonly http?: (exchange: HttpExchange, calls: Calls) => Promise<void>;
}

/** A request over HTTP/1.1 or HTTP/2, and its response. */
export interface HttpExchange {
  readonly request: IncomingMessage | Http2ServerRequest;
  readonly response: Writable & {
    readonly headersSent: boolean;
    writeHead(status: number, headers: Readonly<Record<string, string | number>>): unknown;
  };
  readonly commonName: string | undefined;
  /** Called once: when the response has been sent whole, or the client is gone. */
  readonly onClose: (listener: () => void) => void;
}

const unlimited = 2 ** 32 - 1;

/**
 * Where the defaults of `node:http2` would end the connection of a client that etcd serves. What
 * they guard against is bounded for all connections together instead, by calls and by bytes.
 */
const http2Options: ServerOptions = {
  settings: {
    initialWindowSize: limits.streamWindowBytes,
    maxFrameSize: limits.streamWindowBytes,
    maxHeaderListSize: limits.headerBytesMax,
  },
  // In megabytes; a long response counts.
  maxSessionMemory: 16_384,
  maxHeaderListPairs: limits.headerBytesMax / 32,
  // Each cancelled watch is a reset, and a frame that crosses a reset of ours counts as invalid.
  streamResetBurst: unlimited,
  streamResetRate: unlimited,
  maxSessionInvalidFrames: unlimited,
};

export class GrpcServer {
  readonly #options: GrpcServerOptions;
  readonly #calls: Calls;
  readonly #listener: Listener;
  readonly #sessions = new Set<ServerHttp2Session>();
  /** A stream may keep its request open, and an idle connection stays, as with etcd. */
  readonly #http1 = createHttp1Server({
    maxHeaderSize: limits.headerBytesMax,
    headersTimeout: limits.handshakeMsMax,
    requestTimeout: 0,
    keepAliveTimeout: 0,
  });

  constructor(options: GrpcServerOptions) {
    this.#options = options;
    const http2 = createHttp2Server(http2Options);
    http2.on("session", (session) => this.#welcome(session));
    // Without a listener for "upgrade", a request that offers one is served like any other.
    this.#http1.on("request", (request, response) => this.#serveHttp1(request, response));
    this.#listener = new Listener({
      ...options,
      http1: (socket) => this.#http1.emit("connection", socket.setMaxListeners(0)),
      http2: (socket) => http2.emit("connection", socket),
    });
    this.#calls = new Calls(options);
  }

  /** @throws the system's error where it cannot listen. */
  async listen(): Promise<void> {
    await this.#listener.listen();
    // It has no port of its own, and begins to track its connections only on this event.
    this.#http1.emit("listening");
  }

  /** Where it listens, once it does. */
  get address(): AddressInfo {
    return this.#listener.address;
  }

  /** Calls under way end with `UNAVAILABLE`; connections close behind them. */
  async close(): Promise<void> {
    const closed = this.#listener.close();
    this.#calls.stop();
    for (const session of this.#sessions) session.close();
    setImmediate(() => this.#http1.close());
    await closed;
  }

  #welcome(session: ServerHttp2Session): void {
    const commonName = commonNameOf(session.socket);
    const pings = setInterval(() => ping(session), limits.pingIntervalMs).unref();
    this.#sessions.add(session);
    session.once("close", () => {
      clearInterval(pings);
      this.#sessions.delete(session);
    });
    session.on("error", (error) => {
      this.#options.log.write("debug", "A client's connection failed.", { err: error });
    });
    session.on("stream", (stream, headers) => this.#serveHttp2({ stream, headers, commonName }));
    session.setLocalWindowSize(limits.connectionWindowBytes);
  }

  #serveHttp2(opened: {
    readonly stream: ServerHttp2Stream;
    readonly headers: IncomingHttpHeaders;
    readonly commonName: string | undefined;
  }): void {
    const { stream, headers, commonName } = opened;
    // Its close follows: whatever it was, nobody is there to be told.
    stream.on("error", () => undefined);
    // After a reset without an error code, a paused stream would never close by itself. The event
    // also comes before a reset of our own is sent, which destroying at once would suppress.
    stream.once("aborted", () => setImmediate(() => stream.destroy()));
    const path = headers[":path"] ?? "";
    if (/^application\/grpc(?:$|[+;])/.test(headers["content-type"] ?? "")) {
      const { messageBytesMax } = this.#options;
      const transport = new GrpcTransport({ stream, headers, commonName, messageBytesMax });
      if (!transport.refuseBadHeaders()) void this.#calls.serve(path, transport);
      return;
    }
    const request = new Http2ServerRequest(stream, headers, {}, []);
    const response = new Http2ServerResponse(stream);
    if (this.#calls.method(path) !== undefined) return void response.writeHead(415).end();
    const onClose = (listener: () => void): void => void stream.once("close", listener);
    this.#serveHttp({ request, response, commonName, onClose });
  }

  #serveHttp1(request: IncomingMessage, response: HttpExchange["response"]): void {
    const { socket } = request;
    const onClose = (listener: () => void): void => {
      const closed = (): void => {
        socket.off("close", closed);
        response.off("close", closed);
        listener();
      };
      // A pipelined response that waits for its turn is not told that the connection closed.
      socket.once("close", closed);
      response.once("close", closed);
    };
    this.#serveHttp({ request, response, commonName: commonNameOf(socket), onClose });
  }

  #serveHttp(exchange: HttpExchange): void {
    const { http, log } = this.#options;
    const { request, response } = exchange;
    for (const side of [request, response]) side.on("error", () => undefined);
    if (http === undefined) {
      response.writeHead(404, {});
      response.end();
      return;
    }
    http(exchange, this.#calls).catch((error: unknown) => {
      log.write("error", "An HTTP request failed unforeseen.", { err: error });
      response.destroy();
    });
  }
}

function ping(session: ServerHttp2Session): void {
  if (session.closed || session.destroyed) return;
  const timer = setTimeout(() => session.destroy(), limits.pingMsMax).unref();
  session.ping(() => clearTimeout(timer));
}

function commonNameOf(socket: Socket): string | undefined {
  if (!(socket instanceof TLSSocket) || !socket.authorized) return undefined;
  // A certificate may have an empty subject, and name its owner in an extension only.
  const { subject }: Partial<ReturnType<TLSSocket["getPeerCertificate"]>> =
    socket.getPeerCertificate() ?? {};
  const name = subject?.CN;
  return Array.isArray(name) ? name[0] : name;
}
