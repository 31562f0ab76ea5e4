/**
 * One call: messages of the client one after another, answers as fast as the client takes them, and
 * a status at its end. Neither side makes the other hold more than the limits allow.
 */
import {
  constants,
  type IncomingHttpHeaders,
  type OutgoingHttpHeaders,
  type ServerHttp2Stream,
} from "node:http2";
import type { Budget } from "./budget.ts";
import { grpcLimits as limits } from "./limits.ts";
import { framed, framedBytes, MessageReader } from "./message-reader.ts";
import { encodeStatusMessage, GrpcError, statusCode, type Status } from "./status.ts";
import { timeoutMsFrom } from "./timeout.ts";

export interface CallOptions {
  readonly stream: ServerHttp2Stream;
  readonly headers: IncomingHttpHeaders;
  readonly messageBytesMax: number;
  /** Of all calls together. */
  readonly requests: Budget;
  readonly replies: Budget;
  /** The connections that have the wide window. */
  readonly widened: Set<object>;
  /** Of the certificate that the client showed, if any was asked for. */
  readonly commonName: string | undefined;
}

const responseHeaders: OutgoingHttpHeaders = {
  ":status": 200,
  "content-type": "application/grpc",
};

export class GrpcCall {
  readonly commonName: string | undefined;
  readonly #stream: ServerHttp2Stream;
  readonly #headers: IncomingHttpHeaders;
  readonly #options: CallOptions;
  readonly #reader: MessageReader;
  readonly #queue: Uint8Array[] = [];
  readonly #deadline: NodeJS.Timeout | undefined;
  #wake: (() => void) | undefined;
  #controller: AbortController | undefined;
  /** Why nothing more is read or written. */
  #failure: GrpcError | undefined;
  #hasEnded = false;
  #isFinished = false;
  #unreadBytes = 0;
  #replyBytes = 0;
  #messageBytes = 0;
  #trailers: OutgoingHttpHeaders = {};

  constructor(options: CallOptions) {
    const { stream, headers } = options;
    this.commonName = options.commonName;
    this.#options = options;
    this.#stream = stream;
    this.#headers = headers;
    this.#reader = new MessageReader(options.messageBytesMax);
    stream.on("data", (chunk: Buffer) => this.#received(chunk));
    stream.once("end", () => this.#ended());
    stream.once("close", () => this.#closed());
    // Its close follows: whatever it was, nobody is there to be told.
    stream.on("error", () => undefined);
    stream.on("wantTrailers", () => {
      stream.sendTrailers(this.#trailers);
      this.#endOtherSide();
    });
    const timeoutMs = timeoutMsFrom(this.header("grpc-timeout"));
    if (timeoutMs !== undefined) {
      this.#deadline = setTimeout(() => this.#expire(), timeoutMs).unref();
    }
  }

  /** The first value of that name which the client sent along. */
  header(name: string): string | undefined {
    const value = this.#headers[name];
    return Array.isArray(value) ? value[0] : value;
  }

  /** Of the message that was received last. */
  get requestBytes(): number {
    return this.#messageBytes;
  }

  /** Aborts once nobody waits for the answer any more. */
  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    if (this.#failure !== undefined) this.#controller.abort(this.#failure);
    return this.#controller.signal;
  }

  /** Lets the client send more without waiting, in fewer frames: for calls that bring much. */
  widen(): void {
    const { session } = this.#stream;
    const { widened } = this.#options;
    if (session === undefined || widened.has(session)) return;
    if (widened.size >= limits.wideConnectionsMax) return;
    widened.add(session);
    session.once("close", () => widened.delete(session));
    const bytes = limits.wideWindowBytes;
    session.settings({ initialWindowSize: bytes, maxFrameSize: bytes });
    session.setLocalWindowSize(bytes);
  }

  /** The next message; nothing after the last. @throws GrpcError once the call is over. */
  async receive(): Promise<Uint8Array | undefined> {
    for (;;) {
      const message = this.#queue.shift();
      if (message !== undefined) {
        this.#taken(message);
        return message;
      }
      if (this.#failure !== undefined) throw this.#failure;
      if (this.#hasEnded) return undefined;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  /** Resolves when the client takes more. @throws GrpcError once the call is over. */
  async send(message: Uint8Array): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure;
    this.#begin(message.length);
    if (this.#stream.write(framed(message))) {
      this.#sent();
      return;
    }
    this.#cutOffIfStuck();
    await new Promise<void>((resolve) => {
      const go = (): void => {
        this.#stream.off("drain", go).off("close", go);
        resolve();
      };
      this.#stream.once("drain", go).once("close", go);
    });
    this.#stream.setTimeout(0);
    this.#sent();
  }

  /** The one answer of a unary call, and its end. */
  answer(message: Uint8Array): void {
    if (this.#isFinished || this.#stream.destroyed) return;
    this.#begin(message.length);
    this.#finish({ status: statusCode.ok, message: "" }, framed(message));
  }

  /** Ends the call; what is under way on the other side of it fails. */
  end(status: Status): void {
    if (this.#isFinished || this.#stream.destroyed) return;
    this.#finish(status);
  }

  /** Ends it from outside. Whoever serves it learns so by its next step. */
  fail(error: GrpcError): void {
    this.end(error);
    this.#over(error);
  }

  #begin(length: number): void {
    const { replies } = this.#options;
    const isAlone = replies.bytes === 0;
    this.#replyBytes += length;
    // The largest answer is given as well, if nobody else waits for one.
    if (!replies.take(length) && !isAlone && length > limits.replyBytesAlways) {
      const message = "etcdserver: too many requests";
      throw new GrpcError({ code: "BUSY", message, facts: { length } });
    }
    if (!this.#stream.headersSent) {
      this.#stream.respond(responseHeaders, { waitForTrailers: true });
    }
  }

  #sent(): void {
    this.#options.replies.give(this.#replyBytes);
    this.#replyBytes = 0;
  }

  #finish({ status, message }: Status, last?: Uint8Array): void {
    this.#isFinished = true;
    clearTimeout(this.#deadline);
    this.#trailers = { "grpc-status": String(status) };
    if (message !== "") this.#trailers["grpc-message"] = encodeStatusMessage(message);
    const stream = this.#stream;
    if (!stream.headersSent) {
      stream.respond({ ...responseHeaders, ...this.#trailers }, { endStream: true });
      this.#endOtherSide();
    } else if (last === undefined) stream.end();
    else stream.end(last);
    this.#cutOffIfStuck();
  }

  /**
   * What the client still sends is not wanted. Most often its end is on the way already, and the
   * trailers must leave before the stream is reset.
   */
  #endOtherSide(): void {
    if (this.#hasEnded) return;
    setImmediate(() => {
      if (!this.#hasEnded) this.#stream.close(constants.NGHTTP2_NO_ERROR);
    });
  }

  #cutOffIfStuck(): void {
    const { NGHTTP2_CANCEL } = constants;
    this.#stream.setTimeout(limits.unsentMsMax, () => this.#stream.close(NGHTTP2_CANCEL));
  }

  #received(chunk: Buffer): void {
    if (this.#isFinished) return;
    // A view without Buffer's ways: its `slice` would not copy.
    this.#reader.push(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.length));
    this.#unreadBytes += chunk.length;
    if (!this.#options.requests.take(chunk.length)) {
      this.fail(new GrpcError({ code: "BUSY", message: "etcdserver: too many requests" }));
      return;
    }
    try {
      for (let next = this.#reader.take(); next !== undefined; next = this.#reader.take()) {
        this.#queue.push(next);
      }
    } catch (error) {
      if (!(error instanceof GrpcError)) throw error;
      this.fail(error);
      return;
    }
    if (this.#queue.length === 0) return;
    const isFull =
      this.#queue.length >= limits.messagesQueuedMax || this.#unreadBytes >= limits.queuedBytesMax;
    if (isFull) this.#stream.pause();
    this.#wake?.();
  }

  #taken(message: Uint8Array): void {
    this.#messageBytes = message.length;
    const bytes = Math.min(framedBytes(message.length), this.#unreadBytes);
    this.#unreadBytes -= bytes;
    this.#options.requests.give(bytes);
    if (this.#queue.length === 0 && this.#stream.isPaused()) this.#stream.resume();
  }

  #ended(): void {
    this.#hasEnded = true;
    this.#wake?.();
  }

  #expire(): void {
    const message = "context deadline exceeded";
    this.fail(new GrpcError({ code: "DEADLINE_EXCEEDED", message }));
  }

  #closed(): void {
    clearTimeout(this.#deadline);
    this.#sent();
    this.#options.requests.give(this.#unreadBytes);
    this.#unreadBytes = 0;
    // Most calls are over by now, and an error costs more than all else here.
    if (this.#isFinished) return;
    this.#over(new GrpcError({ code: "CANCELLED", message: "context canceled" }));
  }

  #over(error: GrpcError): void {
    if (this.#failure !== undefined) return;
    this.#failure = error;
    this.#controller?.abort(error);
    this.#wake?.();
  }
}
