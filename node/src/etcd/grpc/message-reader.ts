/**
 * Cuts a stream of bytes into gRPC's messages: a byte that tells whether the message is compressed,
 * its length in four bytes, and the message. Nothing here is compressed.
 */
import { concatBytes } from "@pyralog/chain/base";
import { GrpcError } from "./status.ts";

const prefixBytes = 5;

export class MessageReader {
  readonly #messageBytesMax: number;
  #chunks: Uint8Array[] = [];
  #length = 0;
  /** Of the message that is under way. */
  #size: number | undefined;

  constructor(messageBytesMax: number) {
    this.#messageBytesMax = messageBytesMax;
  }

  /** Bytes that came and are not taken. */
  get length(): number {
    return this.#length;
  }

  push(chunk: Uint8Array): void {
    this.#chunks.push(chunk);
    this.#length += chunk.length;
  }

  /** The next message once it has come whole. @throws GrpcError where it is too large. */
  take(): Uint8Array | undefined {
    if (this.#length < prefixBytes) return undefined;
    this.#size ??= this.#readPrefix();
    const end = prefixBytes + this.#size;
    if (this.#length < end) return undefined;
    const whole = this.#first(end);
    this.#size = undefined;
    this.#length -= end;
    if (whole.length === end) this.#chunks.shift();
    else this.#chunks[0] = whole.subarray(end);
    return whole.subarray(prefixBytes, end);
  }

  #readPrefix(): number {
    const start = this.#first(prefixBytes);
    const isCompressed = start[0];
    if (isCompressed !== 0) {
      const message = "grpc: compressed flag set with identity or empty encoding";
      throw new GrpcError({ code: "MESSAGE_INVALID", message });
    }
    let size = 0;
    for (let at = 1; at < prefixBytes; at++) size = size * 256 + (start[at] ?? 0);
    if (size <= this.#messageBytesMax) return size;
    const limit = `${String(size)} vs. ${String(this.#messageBytesMax)}`;
    const message = `grpc: received message larger than max (${limit})`;
    throw new GrpcError({ code: "MESSAGE_TOO_LARGE", message });
  }

  /** The first chunk, made at least so long. What follows is not copied with it. */
  #first(bytes: number): Uint8Array {
    const [first] = this.#chunks;
    if (first !== undefined && first.length >= bytes) return first;
    const [taken, rest]: [Uint8Array[], Uint8Array[]] = [[], []];
    let left = bytes;
    for (const chunk of this.#chunks) {
      if (left > 0) taken.push(chunk.subarray(0, left));
      if (left < chunk.length) rest.push(chunk.subarray(left));
      left = Math.max(0, left - chunk.length);
    }
    const whole = concatBytes(taken);
    this.#chunks = [whole, ...rest];
    return whole;
  }
}

export function framedBytes(length: number): number {
  return prefixBytes + length;
}

/** A message as it travels. */
export function framed(message: Uint8Array): Uint8Array {
  const frame = new Uint8Array(framedBytes(message.length));
  new DataView(frame.buffer).setUint32(1, message.length);
  frame.set(message, prefixBytes);
  return frame;
}
