/** One call as the gRPC-over-HTTP/2 specification frames it, on a stream of `node:http2`. */
import {
  constants,
  type IncomingHttpHeaders,
  type OutgoingHttpHeaders,
  type ServerHttp2Stream,
} from "node:http2";
import { promisify } from "node:util";
import { gzip, gzipSync } from "node:zlib";
import {
  encodeStatusMessage,
  framed,
  MessageReader,
  prefixOf,
  statusCode,
  type Status,
} from "@pyralog/grpc";
import { timeoutMsFrom } from "./timeout.ts";
import { pieceBytes, type Transport } from "./transport.ts";

export interface GrpcTransportOptions {
  readonly stream: ServerHttp2Stream;
  readonly headers: IncomingHttpHeaders;
  readonly messageBytesMax: number;
  readonly commonName: string | undefined;
}

const plainHeaders = { ":status": 200, "content-type": "application/grpc" } as const;
const gzipHeaders = { ...plainHeaders, "grpc-encoding": "gzip" } as const;
/** A shorter message gains nothing from compression. */
const compressedBytesMin = 1024;
/** Clients refuse trailers of more than 8 KiB, and a character takes up to nine bytes there. */
const statusCharactersMax = 800;
const compress = promisify(gzip);

export class GrpcTransport implements Transport {
  readonly commonName: string | undefined;
  readonly source: ServerHttp2Stream;
  readonly sink: ServerHttp2Stream;
  readonly decoder: MessageReader;
  readonly #headers: IncomingHttpHeaders;
  /** As etcd does, it answers in the encoding of the request. */
  readonly #isGzip: boolean;
  readonly #metadata: OutgoingHttpHeaders = {};
  #trailers: OutgoingHttpHeaders = {};

  constructor({ stream, headers, messageBytesMax, commonName }: GrpcTransportOptions) {
    this.commonName = commonName;
    this.source = stream;
    this.sink = stream;
    this.#headers = headers;
    this.#isGzip = this.header("grpc-encoding") === "gzip";
    this.decoder = new MessageReader(messageBytesMax, { isGzip: this.#isGzip });
    stream.on("wantTrailers", () => {
      stream.sendTrailers(this.#trailers);
      this.#endOtherSide();
    });
  }

  /** Ends the call and returns true if its headers break the protocol or ask for the unknown. */
  refuseBadHeaders(): boolean {
    const method = this.header(":method");
    const timeout = this.header("grpc-timeout");
    const encoding = this.header("grpc-encoding") ?? "identity";
    if (method !== "POST") {
      const message = `Received a HEADERS frame with :method "${method}" which should be POST`;
      this.#refuse({ status: statusCode.internal, message }, { ":status": 405 });
    } else if (timeout !== undefined && timeoutMsFrom(timeout) === undefined) {
      const message = `malformed grpc-timeout: "${timeout}"`;
      this.#refuse({ status: statusCode.internal, message }, { ":status": 400 });
    } else if (encoding !== "identity" && !this.#isGzip) {
      const message = `grpc: Decompressor is not installed for grpc-encoding "${encoding}"`;
      const accepted = { "grpc-accept-encoding": "identity,gzip" };
      this.#refuse({ status: statusCode.unimplemented, message }, accepted);
    } else return false;
    return true;
  }

  header(name: string): string | undefined {
    const value = this.#headers[name];
    return Array.isArray(value) ? value[0] : value;
  }

  setHeader(name: string, value: string): void {
    this.#metadata[name] = value;
  }

  onClose(listener: () => void): void {
    this.sink.once("close", listener);
  }

  async *pieces(message: Uint8Array): AsyncGenerator<Uint8Array, void> {
    if (this.#isGone()) return;
    this.#respond();
    const isCompressed = this.#isGzip && message.length >= compressedBytesMin;
    const body = isCompressed ? await compress(message) : message;
    if (body.length <= pieceBytes) {
      yield framed(body, { isCompressed });
      return;
    }
    yield prefixOf(body, { isCompressed });
    for (let start = 0; start < body.length; start += pieceBytes) {
      yield body.subarray(start, start + pieceBytes);
    }
  }

  finish(status: Status, last?: Uint8Array): void {
    if (this.#isGone()) return;
    if (last === undefined && !this.sink.headersSent) return this.#refuse(status, this.#metadata);
    this.#respond();
    this.#trailers = trailersOf(status);
    if (last === undefined) this.sink.end();
    else if (!this.#isGzip || last.length < compressedBytesMin) this.sink.end(framed(last));
    else this.sink.end(framed(gzipSync(last), { isCompressed: true }));
  }

  abort(): void {
    this.sink.close(constants.NGHTTP2_CANCEL);
  }

  #isGone(): boolean {
    return this.sink.closed || this.sink.destroyed;
  }

  #respond(): void {
    if (this.sink.headersSent) return;
    const headers = { ...(this.#isGzip ? gzipHeaders : plainHeaders), ...this.#metadata };
    this.sink.respond(headers, { waitForTrailers: true });
  }

  /** A response of trailers only. */
  #refuse(status: Status, headers: OutgoingHttpHeaders): void {
    if (this.#isGone()) return;
    this.sink.respond({ ...plainHeaders, ...trailersOf(status), ...headers }, { endStream: true });
    this.source.resume();
    this.#endOtherSide();
  }

  /**
   * What the client still sends is not wanted. Most often its end is on the way already, and the
   * trailers must leave before the stream is reset.
   */
  #endOtherSide(): void {
    if (this.source.readableEnded) return;
    setImmediate(() => {
      if (!this.source.readableEnded) this.source.close(constants.NGHTTP2_NO_ERROR);
    });
  }
}

function trailersOf({ status, message }: Status): OutgoingHttpHeaders {
  if (message === "") return { "grpc-status": String(status) };
  const text = encodeStatusMessage(message.slice(0, statusCharactersMax));
  return { "grpc-status": String(status), "grpc-message": text };
}
