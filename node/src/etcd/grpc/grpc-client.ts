/** Calls methods of a gRPC server, one request and one answer each. */
import dns from "node:dns";
import { connect, constants, type ClientHttp2Session, type IncomingHttpHeaders } from "node:http2";
import type { SecureClientSessionOptions } from "node:http2";
import type { LookupFunction } from "node:net";
import type { Message } from "@pyralog/chain/codec";
import { framed, MessageReader } from "./message-reader.ts";
import { GrpcError, statusCode } from "./status.ts";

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
}

const patienceMs = 15_000;
const answerBytesMax = 4 * 1024 * 1024;

export class GrpcClient {
  readonly #session: ClientHttp2Session;
  readonly #metadata: Readonly<Record<string, string>>;
  readonly #connected: Promise<void>;
  readonly #giveUp: NodeJS.Timeout;
  readonly #answerMsMax: number;
  #failure: Error | undefined;

  constructor(options: GrpcClientOptions) {
    const { url, tls, token, connectMsMax = patienceMs, answerMsMax = patienceMs } = options;
    this.#answerMsMax = answerMsMax;
    this.#metadata = { ...options.metadata, ...(token === undefined ? {} : { token }) };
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
      this.#failure = error;
    });
    // Not `connect`: the system accepts connections also for a server that hangs.
    this.#connected = new Promise((resolve) => {
      this.#session.once("remoteSettings", () => resolve(clearTimeout(this.#giveUp)));
    });
    this.#session.once("close", () => clearTimeout(this.#giveUp));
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
    const reader = new MessageReader(answerBytesMax);
    const headers = await this.#exchange(method.path, {
      request: framed(method.request.encode(request)),
      reader,
    });
    const status = Number(headers["grpc-status"] ?? statusCode.unknown);
    if (status !== statusCode.ok) {
      const message = decodeURIComponent(String(headers["grpc-message"] ?? `status ${status}`));
      throw new GrpcError({ code: "REFUSED", status, message });
    }
    const answer = reader.take();
    if (answer !== undefined) return method.response.decode(answer);
    throw new GrpcError({ code: "MESSAGE_INVALID", message: "the answer is empty" });
  }

  /** Resolves with the headers and trailers of the answer once it has come whole. */
  #exchange(
    path: string,
    { request, reader }: { readonly request: Uint8Array; readonly reader: MessageReader },
  ): Promise<IncomingHttpHeaders> {
    return new Promise((resolve, reject) => {
      const fail = (cause?: unknown): void => {
        const reason = this.#failure ?? cause;
        const message = reason instanceof Error ? reason.message : "the connection ended";
        reject(new GrpcError({ code: "STOPPED", message, cause: reason }));
      };
      if (this.#session.destroyed || this.#session.closed) return fail();
      const stream = this.#session.request({
        ":method": "POST",
        ":path": path,
        "content-type": "application/grpc",
        te: "trailers",
        ...this.#metadata,
      });
      let headers: IncomingHttpHeaders = {};
      const note = (more: IncomingHttpHeaders): void => {
        headers = { ...headers, ...more };
      };
      stream.on("response", note).on("trailers", note);
      stream.on("data", (chunk: Uint8Array) => reader.push(chunk));
      stream.on("error", fail);
      stream.on("close", () => (headers["grpc-status"] === undefined ? fail() : resolve(headers)));
      const giveUp = (): void => {
        fail(timeout(`no answer in ${this.#answerMsMax} ms`));
        stream.close(constants.NGHTTP2_CANCEL);
      };
      void this.#connected.then(() => stream.setTimeout(this.#answerMsMax, giveUp));
      stream.end(request);
    });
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
