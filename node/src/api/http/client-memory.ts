/** What clients make the node hold, those of all its listeners together. */
import { limits } from "./limits.ts";
import { SocketMemory } from "./socket-memory.ts";

export class ClientMemory {
  /** Of requests that are being read. */
  bodyBytes = 0;
  /** Of answers that are being sent. */
  replyBytes = 0;
  readonly sockets = new SocketMemory({
    unsentBytesMax: limits.socketBuffersBytesMax,
    unreadBytesMax: limits.socketUnreadBytesMax,
  });
}
