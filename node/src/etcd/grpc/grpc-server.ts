/**
 * gRPC over HTTP/2, without a library of it: `node:http2` brings frames, windows, PING and GOAWAY,
 * and what gRPC adds is a few headers. It knows no service; methods come by their paths.
 */
import {
  createSecureServer,
  createServer,
  type Http2Server,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from "node:http2";
import type { AddressInfo } from "node:net";
import { TLSSocket } from "node:tls";
import type { Log } from "#ports";
import { Budget } from "./budget.ts";
import { GrpcCall } from "./call.ts";
import { grpcLimits as limits } from "./limits.ts";
import type { Method, Methods } from "./method.ts";
import { GrpcError, statusCode, type Status } from "./status.ts";

export interface TlsSettings {
  /** PEM, each. */
  readonly certificate: string;
  readonly key: string;
  /** Clients must show a certificate that one of these has signed. */
  readonly clientAuthorities?: string;
}

export interface GrpcServerOptions {
  readonly methods: Methods;
  readonly host: string;
  readonly port: number;
  readonly tls?: TlsSettings | undefined;
  readonly messageBytesMax: number;
  readonly log: Log;
  /** What a failure that is none of ours tells the client; nothing where nobody foresaw it. */
  readonly statusOf: (error: unknown) => Status | undefined;
}

export class GrpcServer {
  readonly #options: GrpcServerOptions;
  readonly #server: Http2Server;
  readonly #sessions = new Set<ServerHttp2Session>();
  readonly #widened = new Set<object>();
  readonly #calls = new Set<GrpcCall>();
  readonly #requests = new Budget(limits.requestBytesInFlightMax);
  readonly #replies = new Budget(limits.replyBytesInFlightMax);

  constructor(options: GrpcServerOptions) {
    this.#options = options;
    this.#server = createHttp2Server(options.tls);
    this.#server.on("session", (session) => this.#welcome(session));
    this.#server.on("stream", (stream, headers) => void this.#serve(stream, headers));
  }

  /** @throws the system's error where it cannot listen. */
  listen(): Promise<void> {
    const { host, port } = this.#options;
    return new Promise((resolve, reject) => {
      this.#server.once("error", reject);
      this.#server.listen({ host, port }, () => {
        this.#server.off("error", reject);
        resolve();
      });
    });
  }

  /** Where it listens, once it does. */
  get address(): AddressInfo {
    const address = this.#server.address();
    if (typeof address === "object" && address !== null) return address;
    throw new Error("The server does not listen.");
  }

  /** Calls under way end with `UNAVAILABLE`; connections close behind them. */
  close(): Promise<void> {
    const stopped = new GrpcError({ code: "STOPPED", message: "etcdserver: server stopped" });
    return new Promise((resolve) => {
      const cutOff = setTimeout(() => {
        for (const session of this.#sessions) session.destroy();
      }, limits.stopMsMax);
      this.#server.close(() => {
        clearTimeout(cutOff);
        resolve();
      });
      for (const call of this.#calls) call.fail(stopped);
      for (const session of this.#sessions) session.close();
    });
  }

  #welcome(session: ServerHttp2Session): void {
    this.#sessions.add(session);
    session.once("close", () => this.#sessions.delete(session));
    session.on("error", (error) => {
      this.#options.log.write("debug", "A client's connection failed.", { err: error });
    });
  }

  async #serve(stream: ServerHttp2Stream, headers: IncomingHttpHeaders): Promise<void> {
    if (!isGrpc(headers)) {
      stream.on("error", () => undefined);
      stream.respond({ ":status": 415 }, { endStream: true });
      return;
    }
    const call = new GrpcCall({
      stream,
      headers,
      messageBytesMax: this.#options.messageBytesMax,
      requests: this.#requests,
      replies: this.#replies,
      widened: this.#widened,
      commonName: commonNameOf(stream),
    });
    this.#calls.add(call);
    try {
      await run(this.#methodFor(headers), call);
    } catch (error) {
      call.end(this.#statusFrom(error, headers[":path"]));
    } finally {
      this.#calls.delete(call);
    }
  }

  #methodFor(headers: IncomingHttpHeaders): Method {
    const path = headers[":path"] ?? "";
    const { methods } = this.#options;
    const encoding = headers["grpc-encoding"] ?? "identity";
    const method = Object.hasOwn(methods, path) ? methods[path] : undefined;
    if (method !== undefined && encoding === "identity") return method;
    const message = `grpc: Decompressor is not installed for grpc-encoding "${String(encoding)}"`;
    throw new GrpcError({
      code: "UNIMPLEMENTED",
      message: method === undefined ? unknownText(path, methods) : message,
    });
  }

  #statusFrom(error: unknown, path = ""): Status {
    if (error instanceof GrpcError) return error;
    const status = this.#options.statusOf(error);
    if (status !== undefined) return status;
    this.#options.log.write("error", "A call failed unforeseen.", { path, err: error });
    return { status: statusCode.internal, message: "etcdserver: internal error" };
  }
}

async function run(method: Method, call: GrpcCall): Promise<void> {
  if (method.kind === "stream") {
    await method.serve(call);
    call.end({ status: statusCode.ok, message: "" });
    return;
  }
  const request = await call.receive();
  if (request === undefined) {
    throw new GrpcError({ code: "MESSAGE_INVALID", message: "grpc: no request was sent" });
  }
  call.answer(await method.answer(request, call));
}

function createHttp2Server(tls: TlsSettings | undefined): Http2Server {
  const options = {
    settings: {
      maxConcurrentStreams: limits.streamsPerConnectionMax,
      initialWindowSize: limits.windowBytes,
      maxHeaderListSize: limits.headerBytesMax,
    },
    // In megabytes. A long answer counts, and beyond this the connection's next calls are refused:
    // what waits is bounded by the budget of all calls instead.
    maxSessionMemory: 4096,
  };
  const server =
    tls === undefined
      ? createServer(options)
      : createSecureServer({
          ...options,
          cert: tls.certificate,
          key: tls.key,
          minVersion: "TLSv1.2",
          ...(tls.clientAuthorities === undefined
            ? {}
            : { ca: tls.clientAuthorities, requestCert: true, rejectUnauthorized: true }),
        });
  server.maxConnections = limits.connectionsMax;
  return server;
}

function isGrpc(headers: IncomingHttpHeaders): boolean {
  const type = headers["content-type"] ?? "";
  return headers[":method"] === "POST" && /^application\/grpc(?:$|[+;])/.test(type);
}

function commonNameOf({ session }: ServerHttp2Stream): string | undefined {
  const socket = session?.socket;
  if (!(socket instanceof TLSSocket) || !socket.authorized) return undefined;
  const name = socket.getPeerCertificate().subject.CN;
  return Array.isArray(name) ? name[0] : name;
}

function unknownText(path: string, methods: Methods): string {
  const [, service = "", method = ""] = path.split("/");
  const isKnown = Object.keys(methods).some((known) => known.startsWith(`/${service}/`));
  return isKnown ? `unknown method ${method} for service ${service}` : `unknown service ${service}`;
}
