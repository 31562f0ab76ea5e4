/** Raw HTTP/2 streams to a gRPC server, for requests that no client would make. */
import {
  connect,
  type ClientHttp2Session,
  type ClientHttp2Stream,
  type IncomingHttpHeaders,
} from "node:http2";
import type { Message } from "@pyralog/chain/codec";
import { framed } from "@pyralog/grpc";

export interface Ended {
  readonly httpStatus: number;
  /** Of gRPC; absent where the stream was cut off. */
  readonly status: number | undefined;
  readonly message: string;
  readonly messages: readonly Uint8Array[];
}

export class RawGrpc {
  readonly session: ClientHttp2Session;

  constructor(url: string, options: Parameters<typeof connect>[1] = {}) {
    this.session = connect(url, options);
    this.session.on("error", () => undefined);
  }

  open(path: string, headers: Readonly<Record<string, string>> = {}): ClientHttp2Stream {
    const whole = { ":method": "POST", ":path": path, "content-type": "application/grpc" };
    const stream = this.session.request({ ...whole, te: "trailers", ...headers });
    stream.on("error", () => undefined);
    return stream;
  }

  /** One message, and the end. */
  async call<Request>(
    path: string,
    asked: {
      readonly wire: Message<Request>;
      readonly request: Partial<Request>;
      readonly headers?: Readonly<Record<string, string>>;
    },
  ): Promise<Ended> {
    const { wire, request, headers } = asked;
    const stream = this.open(path, headers);
    const ended = endOf(stream);
    stream.end(framed(wire.encode({ ...wire.empty(), ...request })));
    return await ended;
  }

  close(): void {
    this.session.destroy();
  }
}

export function endOf(stream: ClientHttp2Stream): Promise<Ended> {
  const headers: IncomingHttpHeaders & { "grpc-message"?: string } = {};
  const chunks: Uint8Array[] = [];
  stream.on("response", (head) => Object.assign(headers, head));
  stream.on("trailers", (trailers) => Object.assign(headers, trailers));
  stream.on("data", (chunk: Uint8Array) => chunks.push(chunk));
  return new Promise((resolve) => {
    stream.once("close", () => {
      const status = headers["grpc-status"];
      resolve({
        httpStatus: Number(headers[":status"] ?? 0),
        status: status === undefined ? undefined : Number(status),
        message: headers["grpc-message"] ?? "",
        messages: messagesIn(Buffer.concat(chunks)),
      });
    });
  });
}

function messagesIn(bytes: Buffer): readonly Uint8Array[] {
  const messages: Uint8Array[] = [];
  for (let start = 0; start < bytes.length;) {
    const end = start + 5 + bytes.readUInt32BE(start + 1);
    messages.push(Uint8Array.from(bytes.subarray(start + 5, end)));
    start = end;
  }
  return messages;
}
