import type { PeerNetworkOptions } from "./create-node.ts";
import type { Libp2pPeerNetwork } from "./peer-network.ts";

/** Loads the hash table's code only where it is used. @throws PortError `LISTEN_FAILED` */
export async function openPeerNetwork(options: PeerNetworkOptions): Promise<Libp2pPeerNetwork> {
  const loaded = await import("./peer-network.ts");
  return loaded.Libp2pPeerNetwork.start(options);
}
