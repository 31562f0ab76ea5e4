/** A wire that counts the bytes of its messages, by channel. */
import type { Channel, Metrics, ObservedWire, Sample } from "#ports";

interface Message {
  readonly channel: Channel;
  readonly bytes: Uint8Array;
}

export function measuredWire(wire: ObservedWire, metrics: Metrics): ObservedWire {
  return {
    self: wire.self,
    start: (handler) =>
      wire.start({
        connected: (peer) => handler.connected(peer),
        disconnected: (peer) => handler.disconnected(peer),
        received: (message) => {
          metrics.count("p2p_message_receive_bytes_total", sampleOf(message));
          handler.received(message);
        },
      }),
    send: (message) => {
      const isTaken = wire.send(message);
      if (isTaken) metrics.count("p2p_message_send_bytes_total", sampleOf(message));
      if (isTaken) metrics.count("p2p_messages_sent_total");
      return isTaken;
    },
    ban: (peer, reason) => wire.ban(peer, reason),
    stop: () => wire.stop(),
    peers: () => wire.peers(),
    suggest: (discovered) => wire.suggest?.(discovered),
  };
}

function sampleOf({ channel, bytes }: Message): Sample {
  return { value: bytes.length, labels: { message_type: channel } };
}
