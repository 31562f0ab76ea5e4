/**
 * The server side of HTTP/2 (RFC 9113) as a pure state machine: bytes in, streams and bytes out.
 * It has no socket, timer or TLS, never pushes, and ignores priorities. See ADR 021.
 */
export { Http2Connection } from "./connection.ts";
export { errorCode } from "./frames.ts";
export { encodeHeaders, type HeaderBlock } from "./hpack.ts";
export { http2Limits } from "./limits.ts";
export type { Http2Stream } from "./stream.ts";
