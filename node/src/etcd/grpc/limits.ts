/** What one listener of gRPC gives to all its clients together, and to each. */
import { assert } from "@pyralog/chain/base";

export const grpcLimits = {
  connectionsMax: 900,
  /** Calls under way on one connection; each watch stream is one. */
  streamsPerConnectionMax: 1000,
  /** What a connection may send before we have read it, in one call or in all: HTTP/2's default. */
  windowBytes: 65_535,
  /** The same on a connection that has brought data in bulk. */
  wideWindowBytes: 1024 * 1024,
  /** Each of their calls may hold a window unread, so they are few. Others keep the default. */
  wideConnectionsMax: 8,
  /** Messages of one call that came and are not taken yet, before it is read no further. */
  messagesQueuedMax: 16,
  queuedBytesMax: 256 * 1024,
  /** Bytes of requests that are not taken yet, of all calls together. */
  requestBytesInFlightMax: 64 * 1024 * 1024,
  /** Bytes of answers that clients have not taken yet, of all calls together. */
  replyBytesInFlightMax: 128 * 1024 * 1024,
  /** An answer of this size is given however many wait. */
  replyBytesAlways: 64 * 1024,
  headerBytesMax: 16 * 1024,
  /** A client that takes nothing of what waits for it for so long is cut off. */
  unsentMsMax: 60_000,
  /** How long calls may take to end once the server stops. */
  stopMsMax: 1000,
} as const;

assert(
  grpcLimits.replyBytesAlways < grpcLimits.replyBytesInFlightMax,
  "what is always given fits what may wait",
);
