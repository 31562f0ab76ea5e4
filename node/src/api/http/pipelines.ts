/**
 * Requests that a client sends on one connection without waiting for answers (RFC 9112 §9.3.2).
 * Node reads and announces all of them at once. Here each begins when the answer before it has been
 * taken, and the connection is not read meanwhile: a client holds one answer, however much it asks.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import type { Timers } from "#ports";
import { limits } from "./limits.ts";

export class Pipelines {
  readonly #timers: Timers;
  /** How many requests wait, by connection that has ever had one waiting. */
  readonly #waiting = new WeakMap<Duplex, { count: number }>();

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** Whether it may be the node's doing that a request on this connection arrives slowly. */
  has(socket: Duplex): boolean {
    return this.#waiting.has(socket);
  }

  /** Never calls `begin` if the connection ends first. */
  inTurn(response: ServerResponse, begin: () => void): void {
    // Node gives a response the socket once all before it are finished.
    if (response.socket !== null) return begin();
    const { socket } = response.req;
    const waiting = this.#waitingOn(socket);
    waiting.count++;
    socket.pause();
    const proceed = async (): Promise<void> => {
      await this.#timers.pause();
      if (--waiting.count === 0) socket.resume();
      if (socket.destroyed) return;
      this.#limitTime(response.req);
      begin();
    };
    response.once("socket", () => void proceed());
  }

  #waitingOn(socket: Duplex): { count: number } {
    const known = this.#waiting.get(socket);
    if (known !== undefined) return known;
    const waiting = { count: 0 };
    this.#waiting.set(socket, waiting);
    // Node resumes the socket after every request that it has parsed.
    socket.on("resume", () => {
      if (waiting.count > 0) socket.pause();
    });
    return waiting;
  }

  /** In place of Node's limit, which also counts the time in which nothing was read. */
  #limitTime(request: IncomingMessage): void {
    if (request.complete) return;
    const cancel = this.#timers.after(limits.requestTimeoutMs, () => {
      if (!request.complete) request.socket.destroy();
    });
    request.once("close", cancel);
  }
}
