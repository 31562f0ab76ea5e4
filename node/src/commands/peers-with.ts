import { loadConfig, peersFromText, savedSetting, textFromPeerAddress } from "#config";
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

/** The offered seeds that a home should save: none if it has its own, or is to stay hidden. */
export function seedsFor(home: string, offered: readonly string[]): readonly string[] {
  const { federation, p2p } = loadConfig({ home });
  if (federation.seeds.length > 0 || federation.listen === undefined || !p2p.pex) return [];
  const seeds = peersFromText(offered.join(","));
  if (seeds.kind === "refused") return [];
  return seeds.value.filter(({ peerId }) => peerId !== showNodeId(home)).map(textFromPeerAddress);
}
