import { peersFromText, savedSetting, textFromPeerAddress } from "#config";
import { showNodeId } from "./show-node-id.ts";

/** The home's persistent peers and the given ones, each node once, without the node itself. */
export function peersWith(home: string, more: readonly string[]): readonly string[] {
  const saved = String(savedSetting(home, "p2p.persistent_peers"));
  // The operator's own entry for a node wins: it may be a private address.
  const peers = [...more, saved].flatMap((text) => {
    const parsed = peersFromText(text);
    return parsed.kind === "ok" ? parsed.value : [];
  });
  const byId = new Map(peers.map((peer) => [peer.peerId, textFromPeerAddress(peer)]));
  byId.delete(showNodeId(home));
  return [...byId.values()];
}
