/** Frames over a libp2p stream, with back-pressure both ways. An empty frame is a heartbeat. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Libp2p } from "libp2p";
import { assert, bigEndian } from "@pyralog/chain/base";
import { LinkError, type PeerStream } from "#ports";
import { FrameError, FrameReader } from "../frames.ts";
import { peerNetworkLimits as limits } from "./limits.ts";

export type Libp2pStream = Awaited<ReturnType<Libp2p["dialProtocol"]>>;

interface Parts {
  readonly stream: Libp2pStream;
  readonly node: string;
  readonly frameBytesMax: number;
  /** The delay that a development network adds. */
  readonly lagMs: () => number;
  /** Called while an incomplete frame is held in memory. */
  readonly holding: () => void;
  readonly ended: () => void;
}

const lengthBytes = 4;
/** Counted for each waiting frame, so that tiny ones fill the window too. */
const frameOverheadBytes = 128;
/** The frames of one turn are copied and written together, until they have this size. */
const joinedBytesMax = 16 * 1024;

export class FramedStream implements PeerStream {
  readonly node: string;
  /** When the incomplete frame began to arrive. */
  unfinishedSinceMs = 0;
  readonly #parts: Parts;
  readonly #reader: FrameReader;
  readonly #frames: { readonly frame: Uint8Array; readonly dueMs: number }[] = [];
  #waitingBytes = 0;
  #gathered: Uint8Array[] = [];
  #gatheredBytes = 0;
  #flow: "flowing" | "paused" | "resuming" = "flowing";
  #isEnded = false;
  #silentTicks = 0;
  #hasSent = false;
  #change = Promise.withResolvers<void>();

  constructor(parts: Parts) {
    const { stream } = parts;
    this.#parts = parts;
    this.node = parts.node;
    this.#reader = new FrameReader({ bytesMax: parts.frameBytesMax, framesMax: 65_536 });
    stream.addEventListener("message", ({ data }) => {
      for (const piece of data instanceof Uint8Array ? [data] : data) this.#read(piece);
      this.#pauseIfFull();
      this.#wake();
    });
    stream.addEventListener("drain", () => this.#wake());
    stream.addEventListener("end", () => this.#end());
    stream.addEventListener("close", () => this.#end());
    if (stream.status !== "open") queueMicrotask(() => this.#end());
  }

  get unfinishedBytes(): number {
    return this.#reader.heldBytes;
  }

  async send(frame: Uint8Array): Promise<void> {
    assert(frame.length > 0 && frame.length <= this.#parts.frameBytesMax, "a frame is in bounds");
    this.#write(frame);
    if (this.#isEnded) throw new LinkError({ code: "STREAM_CLOSED", message: "the stream ended" });
    while (!this.#isEnded && this.#parts.stream.writableNeedsDrain) await this.#change.promise;
  }

  async receive(): Promise<Uint8Array | undefined> {
    while (this.#frames.length === 0 && !this.#isEnded) await this.#change.promise;
    const next = this.#frames.shift();
    if (next === undefined) return undefined;
    this.#waitingBytes -= next.frame.length + frameOverheadBytes;
    this.#resumeIfRead();
    if (next.dueMs > performance.now()) await sleep(next.dueMs - performance.now());
    return next.frame;
  }

  close(): void {
    this.#frames.length = 0;
    this.#end();
  }

  abort(reason: string): void {
    this.#parts.stream.abort(new Error(reason));
    this.close();
  }

  /**
   * Called once a heartbeat. Ticks are counted instead of time, so that a pause of this process
   * does not make every peer look silent. @returns whether the peer is alive
   */
  tick(): boolean {
    if (!this.#hasSent && !this.#parts.stream.writableNeedsDrain) this.#write(new Uint8Array(0));
    this.#hasSent = false;
    this.#silentTicks = this.#flow === "flowing" ? this.#silentTicks + 1 : 0;
    return this.#silentTicks * limits.heartbeatMs <= limits.silenceMs;
  }

  #write(frame: Uint8Array): void {
    const { stream } = this.#parts;
    if (stream.writeStatus !== "writable") this.#end();
    if (this.#isEnded) return;
    const length = bigEndian(BigInt(frame.length), lengthBytes);
    this.#hasSent = frame.length > 0;
    if (this.#gathered.push(length) === 1) process.nextTick(() => this.#flush());
    if (frame.length > joinedBytesMax) return this.#flush(frame);
    this.#gathered.push(frame);
    this.#gatheredBytes += lengthBytes + frame.length;
    if (this.#gatheredBytes >= joinedBytesMax) this.#flush();
  }

  #flush(large?: Uint8Array): void {
    if (this.#gathered.length === 0) return;
    const { stream } = this.#parts;
    const joined = Buffer.concat(this.#gathered);
    [this.#gathered, this.#gatheredBytes] = [[], 0];
    if (stream.writeStatus !== "writable") return this.#end();
    try {
      stream.send(joined);
      if (large !== undefined) stream.send(large);
    } catch (error) {
      this.abort(error instanceof Error ? error.message : "write failed");
    }
  }

  #read(piece: Uint8Array): void {
    if (this.#isEnded) return;
    this.#silentTicks = 0;
    const nowMs = performance.now();
    try {
      const wasBetweenFrames = this.unfinishedBytes === 0;
      const frames = this.#reader.push(piece);
      if (wasBetweenFrames || frames.length > 0) this.unfinishedSinceMs = nowMs;
      for (const frame of frames.filter(({ length }) => length > 0)) {
        this.#frames.push({ frame, dueMs: nowMs + this.#parts.lagMs() });
        this.#waitingBytes += frame.length + frameOverheadBytes;
      }
    } catch (error) {
      if (!(error instanceof FrameError)) throw error;
      this.abort(error.code);
    }
    if (this.unfinishedBytes > joinedBytesMax) this.#parts.holding();
  }

  #pauseIfFull(): void {
    const { stream } = this.#parts;
    const isFull = this.#waitingBytes > limits.windowBytes;
    if (!isFull || this.#flow !== "flowing" || stream.readStatus !== "readable") return;
    this.#flow = "paused";
    stream.pause();
  }

  #resumeIfRead(): void {
    const { stream } = this.#parts;
    if (this.#waitingBytes > limits.windowBytes / 2 || stream.readStatus !== "paused") return;
    // yamux ignores a pause requested from inside `resume`.
    this.#flow = "resuming";
    try {
      stream.resume();
    } catch (error) {
      this.abort(error instanceof Error ? error.message : "resume failed");
    }
    this.#flow = "flowing";
    this.#pauseIfFull();
  }

  /** Frames that have arrived can still be received. */
  #end(): void {
    this.#flush();
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#wake();
    this.#parts.ended();
    const { stream } = this.#parts;
    if (stream.status !== "open") return;
    // A peer that never closes its side must not keep the stream.
    const timer = setTimeout(() => stream.abort(new Error("not closed")), limits.silenceMs).unref();
    stream.addEventListener("close", () => clearTimeout(timer));
    stream.close().catch(() => stream.abort(new Error("close failed")));
  }

  #wake(): void {
    this.#change.resolve();
    this.#change = Promise.withResolvers();
  }
}
