/** One call as etcd's gateway carries it: JSON in, and JSON or lines of JSON out. */
import type { Readable, Writable } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { statusCode, type Status } from "@pyralog/grpc";
import type { HttpExchange, Method, Transport } from "#api/grpc";
import { JsonDecoder } from "./json-decoder.ts";
import { jsonFromMessage } from "./json-from-message.ts";
import { errorReply, jsonHeaders, sendReply, type Reply } from "./reply.ts";

/** These need no `Grpc-Metadata-` before their names. */
const plainHeaders: ReadonlySet<string> = new Set(["authorization", "grpc-timeout"]);

export class JsonTransport implements Transport {
  readonly commonName: string | undefined;
  readonly source: Readable;
  readonly sink: Writable;
  readonly decoder: JsonDecoder;
  readonly onClose: Transport["onClose"];
  readonly #exchange: HttpExchange;
  readonly #method: Method;
  readonly #metadata: Record<string, string> = {};

  constructor(
    exchange: HttpExchange,
    { method, isClientStream }: { readonly method: Method; readonly isClientStream: boolean },
  ) {
    this.commonName = exchange.commonName;
    this.source = exchange.request;
    this.sink = exchange.response;
    this.decoder = new JsonDecoder(method.wires.request, { isStream: isClientStream });
    this.onClose = exchange.onClose;
    this.#exchange = exchange;
    this.#method = method;
  }

  header(name: string): string | undefined {
    const { headers } = this.#exchange.request;
    const plain = plainHeaders.has(name) ? headers[name] : undefined;
    const value = plain ?? headers[`grpc-metadata-${name}`];
    return Array.isArray(value) ? value[0] : value;
  }

  setHeader(name: string, value: string): void {
    this.#metadata[`Grpc-Metadata-${name}`] = value;
  }

  async *pieces(message: Uint8Array): AsyncGenerator<Uint8Array, void> {
    const { response } = this.#exchange;
    if (!response.headersSent) response.writeHead(200, { ...jsonHeaders, ...this.#metadata });
    const isStream = this.#method.kind === "stream";
    const line: Uint8Array[] = [];
    let isFirst = true;
    for (const text of jsonFromMessage(this.#method.wires.response, message)) {
      if (!isFirst) await setImmediate();
      isFirst = false;
      if (isStream) line.push(Buffer.from(text));
      else yield Buffer.from(text);
    }
    // A message of a stream is one piece, since etcd3gw parses each HTTP chunk on its own.
    if (isStream) yield Buffer.concat([Buffer.from('{"result":'), ...line, Buffer.from("}\n")]);
  }

  finish(status: Status, last?: Uint8Array): void {
    const { response } = this.#exchange;
    if (!response.headersSent) {
      const reply = this.#whole(status, last);
      const headers = { ...reply.headers, ...this.#metadata };
      return sendReply(this.#exchange, { ...reply, headers });
    }
    if (status.status === statusCode.ok) response.end();
    else response.end(this.#whole(status).body);
  }

  abort(): void {
    // Without an error, HTTP/2 would tell the client that the response is complete.
    this.sink.destroy(new Error("The response was dropped."));
  }

  #whole(status: Status, last?: Uint8Array): Reply {
    if (status.status === statusCode.ok) {
      const texts = last === undefined ? [] : jsonFromMessage(this.#method.wires.response, last);
      return { status: 200, body: [...texts].join(""), headers: jsonHeaders };
    }
    const reply = errorReply(status);
    return this.#method.kind === "unary" ? reply : { ...reply, body: `{"error":${reply.body}}\n` };
  }
}
