/** Cuts a request body into JSON objects as its bytes arrive, and gives each as protobuf. */
import { concatBytes } from "@pyralog/chain/base";
import type { Message } from "@pyralog/chain/codec";
import { tooLarge, type DeferredMessage } from "@pyralog/grpc";
import { grpcLimits, type Decoder } from "#api/grpc";
import { etcdLimits } from "../limits.ts";
import { invalidRequest, messageFromJson } from "./message-from-json.ts";

const limits = etcdLimits.json;
const [quote, backslash, comma, openBrace] = [0x22, 0x5c, 0x2c, 0x7b];
const [openers, closers] = [new Set([0x7b, 0x5b]), new Set([0x7d, 0x5d])];
/** Whitespace, and the byte-order mark of a body that was saved on Windows. */
const padding = new Set([0x20, 0x09, 0x0a, 0x0d, 0xef, 0xbb, 0xbf]);

export class JsonDecoder implements Decoder {
  readonly #wire: Message<unknown>;
  readonly #isStream: boolean;
  #unread: Uint8Array[] = [];
  #unreadBytes = 0;
  #parts: Uint8Array[] = [];
  #partBytes = 0;
  #depth = 0;
  #values = 0;
  #isInString = false;
  #isEscaped = false;

  /** Unless it is a stream of requests, an empty body stands for an empty request. */
  constructor(wire: Message<unknown>, { isStream }: { readonly isStream: boolean }) {
    this.#wire = wire;
    this.#isStream = isStream;
  }

  get length(): number {
    return this.#unreadBytes + this.#partBytes;
  }

  push(chunk: Uint8Array): void {
    this.#unread.push(chunk);
    this.#unreadBytes += chunk.length;
    this.#unread = compacted(this.#unread, this.#unreadBytes);
  }

  takeDeferred(): Uint8Array | DeferredMessage | undefined {
    for (let chunk = this.#unread.shift(); chunk !== undefined; chunk = this.#unread.shift()) {
      const end = this.#scan(chunk);
      const part = chunk.subarray(0, end);
      if (part.length < chunk.length) this.#unread.unshift(chunk.subarray(end));
      this.#unreadBytes -= part.length;
      // Skip whitespace between objects.
      if (end === undefined && this.#depth === 0) continue;
      this.#parts.push(part);
      this.#partBytes += part.length;
      this.#parts = compacted(this.#parts, this.#partBytes);
      if (this.#partBytes > limits.bytesMax) throw tooLarge(this.#partBytes, limits.bytesMax);
      if (end !== undefined) return this.#message();
    }
    return undefined;
  }

  end(): Uint8Array | undefined {
    if (this.#depth > 0) throw invalidRequest("unexpected EOF");
    return this.#isStream ? undefined : new Uint8Array(0);
  }

  #message(): Uint8Array | DeferredMessage {
    const json = concatBytes(this.#parts);
    [this.#parts, this.#partBytes, this.#values] = [[], 0, 0];
    const open = (): Uint8Array => {
      const message = messageFromJson(this.#wire, json.subarray(json.indexOf(openBrace)));
      if (message.length <= etcdLimits.messageBytesMax) return message;
      throw tooLarge(message.length, etcdLimits.messageBytesMax);
    };
    const { length } = json;
    if (length <= grpcLimits.smallRequestBytes) return open();
    return { length, open, openWithin: (bytesMax) => (length > bytesMax ? undefined : open()) };
  }

  /** Where in the chunk the object ends, if it does. `JSON.parse` checks the syntax later. */
  #scan(chunk: Uint8Array): number | undefined {
    for (let at = 0; at < chunk.length; at++) {
      const byte = chunk[at] ?? 0;
      if (this.#isEscaped) this.#isEscaped = false;
      else if (this.#isInString) {
        this.#isEscaped = byte === backslash;
        this.#isInString = byte !== quote;
      } else if (this.#endsAt(byte)) return at + 1;
    }
    return undefined;
  }

  /** Tracks nesting for a byte outside strings; returns true if it closes the object. */
  #endsAt(byte: number): boolean {
    if (this.#depth === 0 && byte !== openBrace && !padding.has(byte)) {
      throw invalidRequest("invalid JSON: a request is an object");
    }
    if (closers.has(byte)) return --this.#depth === 0;
    if (byte === quote) this.#isInString = true;
    if (openers.has(byte) && ++this.#depth > limits.depthMax) {
      throw invalidRequest(`invalid JSON: nested deeper than ${limits.depthMax} levels`);
    }
    if ((byte === comma || openers.has(byte)) && ++this.#values > limits.valuesMax) {
      throw invalidRequest(`invalid JSON: more than ${limits.valuesMax} values`);
    }
    return false;
  }
}

/** Tiny chunks would take far more memory than their bytes, which is all that is counted. */
function compacted(chunks: Uint8Array[], bytes: number): Uint8Array[] {
  return chunks.length > 16 + bytes / 256 ? [concatBytes(chunks)] : chunks;
}
