/**
 * Looks up the host name in a peer's address. Left to libp2p, the lookup would count against the
 * time of the dial, and only the first address that accepts a connection would be tried.
 */
import dns from "node:dns";
import { multiaddr, type Multiaddr } from "@multiformats/multiaddr";

const families: Readonly<Record<string, number>> = { dns: 0, dns4: 4, dns6: 6 };

/** Takes as long as the system's resolver does. @throws the resolver's error */
export async function resolveAddress(address: Multiaddr): Promise<readonly Multiaddr[]> {
  const [host, ...rest] = address.getComponents();
  const family = families[host?.name ?? ""];
  if (host?.value === undefined || family === undefined) return [address];
  const name = host.value;
  const found = await new Promise<readonly dns.LookupAddress[]>((resolve, reject) => {
    dns.lookup(name, { all: true, family }, (error, all) => (error ? reject(error) : resolve(all)));
  });
  // libp2p cannot dial an address with a zone.
  return found
    .filter((one) => !one.address.includes("%"))
    .map((one) => multiaddr(`/ip${one.family}/${one.address}`).encapsulate(multiaddr(rest)));
}
