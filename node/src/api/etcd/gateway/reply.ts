/** HTTP responses that are sent at once, and how a gRPC status appears in one. */
import { statusCode, type Status } from "@pyralog/grpc";
import type { HttpExchange } from "#api/grpc";

export interface Reply {
  readonly status: number;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
}

export const jsonHeaders: Readonly<Record<string, string>> = { "Content-Type": "application/json" };

/** As grpc-gateway maps them; every other code gives 500. */
const httpStatuses: ReadonlyMap<number, number> = new Map([
  [statusCode.ok, 200],
  [statusCode.cancelled, 499],
  [statusCode.invalidArgument, 400],
  [statusCode.deadlineExceeded, 504],
  [statusCode.notFound, 404],
  [statusCode.alreadyExists, 409],
  [statusCode.permissionDenied, 403],
  [statusCode.resourceExhausted, 429],
  [statusCode.failedPrecondition, 400],
  [statusCode.aborted, 409],
  [statusCode.outOfRange, 400],
  [statusCode.unimplemented, 501],
  [statusCode.unavailable, 503],
  [statusCode.unauthenticated, 401],
]);

/** Plain text, unless the reply names another type. */
export function sendReply({ response }: HttpExchange, { status, body, headers }: Reply): void {
  response.writeHead(status, {
    "Content-Type": "text/plain; charset=utf-8",
    "Content-Length": Buffer.byteLength(body),
    "X-Content-Type-Options": "nosniff",
    ...headers,
  });
  response.end(body);
}

export function errorReply({ status, message }: Status): Reply {
  const challenge = status === statusCode.unauthenticated ? { "WWW-Authenticate": message } : {};
  return {
    status: httpStatuses.get(status) ?? 500,
    body: JSON.stringify({ code: status, message }),
    headers: { ...jsonHeaders, ...challenge },
  };
}
