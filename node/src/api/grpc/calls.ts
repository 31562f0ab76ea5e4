/** Runs the calls of one listener, whatever their transport, within limits that they all share. */
import { InFlight } from "@pyralog/chain/base";
import { GrpcError, okStatus, statusCode, tooManyRequests, type Status } from "@pyralog/grpc";
import type { Log } from "#ports";
import { Budget } from "./budget.ts";
import { GrpcCall } from "./call.ts";
import { grpcLimits as limits } from "./limits.ts";
import type { Method, Methods } from "./method.ts";
import { timeoutMsFrom } from "./timeout.ts";
import type { Transport } from "./transport.ts";

export interface CallsOptions {
  readonly methods: Methods;
  readonly log: Log;
  /** What a failure that is none of ours tells the client; nothing where nobody foresaw it. */
  readonly statusOf: (error: unknown) => Status | undefined;
}

export interface MethodCounts {
  started: number;
  /** By status code. */
  readonly handled: Map<number, number>;
}

const sweepMs = 1000;
const holdsNothing = (): void => undefined;

export class Calls {
  readonly #options: CallsOptions;
  readonly #calls = new InFlight<GrpcCall, true>();
  readonly #requests = new Budget(limits.requestBytesInFlightMax);
  readonly #replies = new Budget(limits.replyBytesInFlightMax);
  readonly #counts = new Map<string, MethodCounts>();
  readonly #sweep = setInterval(() => this.#resetStalled(), sweepMs).unref();
  #stopped: GrpcError | undefined;

  constructor(options: CallsOptions) {
    this.#options = options;
  }

  /** By path, for the methods that were called. */
  get counts(): ReadonlyMap<string, Readonly<MethodCounts>> {
    return this.#counts;
  }

  method(path: string): Method | undefined {
    const { methods } = this.#options;
    return Object.hasOwn(methods, path) ? methods[path] : undefined;
  }

  /** What a call of a method that does not exist is told. */
  unknown(path: string): Status {
    const [, service = "", method = ""] = path.split("/");
    const paths = Object.keys(this.#options.methods);
    const message = paths.some((known) => known.startsWith(`/${service}/`))
      ? `unknown method ${method} for service ${service}`
      : `unknown service ${service}`;
    return { status: statusCode.unimplemented, message };
  }

  /** Counts large headers as request bytes. Returns what releases them, unless they do not fit. */
  holdHeaders(bytes: number): (() => void) | undefined {
    if (bytes <= limits.headerBytesAlways) return holdsNothing;
    if (!this.#requests.hasRoomFor(bytes)) return undefined;
    this.#requests.add(bytes);
    return () => this.#requests.add(-bytes);
  }

  /** Never rejects. */
  async serve(path: string, transport: Transport): Promise<void> {
    const method = this.method(path);
    if (method === undefined) return transport.finish(this.unknown(path));
    if (this.#stopped !== undefined) return transport.finish(this.#stopped);
    if (this.#calls.size >= limits.callsMax) return transport.finish(tooManyRequests());
    const releaseHeaders = this.holdHeaders(transport.source.headerBytes ?? 0);
    if (releaseHeaders === undefined) return transport.finish(tooManyRequests());
    const counts = this.#countsOf(path);
    counts.started++;
    const call = new GrpcCall({ transport, requests: this.#requests, replies: this.#replies });
    this.#calls.set(call, true);
    try {
      await run(method, call);
    } catch (error) {
      call.end(this.#statusFrom(error, path));
    }
    const { status } = call.status ?? okStatus;
    counts.handled.set(status, (counts.handled.get(status) ?? 0) + 1);
    await call.closed;
    call.release();
    releaseHeaders();
    this.#calls.delete(call);
  }

  /** Calls in progress and later ones end with `UNAVAILABLE`. */
  stop(): void {
    clearInterval(this.#sweep);
    this.#stopped = new GrpcError({ code: "STOPPED", message: "etcdserver: server stopped" });
    for (const call of this.#calls.keys()) call.fail(this.#stopped);
  }

  #countsOf(path: string): MethodCounts {
    const counts = this.#counts.get(path) ?? { started: 0, handled: new Map() };
    this.#counts.set(path, counts);
    return counts;
  }

  /** A slow client is left alone for as long as its memory is not needed. */
  #resetStalled(): void {
    const short = { requests: this.#requests.isShort, replies: this.#replies.isShort };
    if (!short.requests && !short.replies) return;
    const sinceMs = performance.now() - limits.stalledMsMax;
    for (const call of this.#calls.keys()) call.resetIfStalled(sinceMs, short);
  }

  #statusFrom(error: unknown, path: string): Status {
    if (error instanceof GrpcError) return error;
    const status = this.#options.statusOf(error);
    if (status !== undefined) return status;
    this.#options.log.write("error", "A call failed unforeseen.", { path, err: error });
    return { status: statusCode.internal, message: "etcdserver: internal error" };
  }
}

async function run(method: Method, call: GrpcCall): Promise<void> {
  const timeoutMs = timeoutMsFrom(call.header("grpc-timeout"));
  if (timeoutMs !== undefined) call.expireIn(timeoutMs);
  if (method.kind === "stream") {
    await method.serve(call);
    call.end(okStatus);
    return;
  }
  const request = await call.receive();
  if (request === undefined) {
    throw new GrpcError({ code: "MESSAGE_INVALID", message: "grpc: no request was sent" });
  }
  let response = await method.answer(request, call);
  if (!call.hasRoomFor(response.length) && method.isRepeatable?.(request) === true) {
    // Holding the response during the wait would take the very memory that is short.
    const { length } = response;
    response = new Uint8Array(0);
    await call.waitForRoom(length);
    response = await method.answer(request, call);
  }
  await call.answer(response);
}
