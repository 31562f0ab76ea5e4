/** What discovery needs of a node's settings, in a form that can be passed to a thread. */
import { textFromTcpAddress, type Config, type PeerAddress, type TcpAddress } from "#config";
import type { Endorsement, Profile } from "#federation/discovery";
import { machineAddress, wildcards } from "../cluster/client-urls.ts";

export interface FederationOrder {
  /** Undefined where discovery and replication are off. */
  readonly listen: TcpAddress | undefined;
  readonly advertised: TcpAddress;
  readonly seeds: readonly PeerAddress[];
  readonly profile: Omit<Profile, "address">;
  /** The address book's. */
  readonly directory: string;
}

/** @param chain undefined for a node without one */
export function federationOrderOf(
  config: Config,
  chain?: { readonly chainId: string; readonly endorsement: Endorsement | undefined },
): FederationOrder {
  const { federation, general, p2p } = config;
  const listen = general.mode === "single" ? undefined : federation.listen;
  const publicHost = federation.external?.host ?? p2p.external?.host;
  const reachable = ({ host, port }: TcpAddress): TcpAddress => ({
    host: wildcards.has(host) ? (publicHost ?? machineAddress()) : host,
    port,
  });
  const isShared = chain !== undefined && p2p.pex;
  return {
    listen,
    advertised: federation.external ?? reachable(listen ?? p2p.listen),
    seeds: federation.seeds,
    profile: {
      name: federation.name === "" ? general.moniker : federation.name,
      region: federation.region,
      chainId: chain?.chainId ?? "",
      chainAddress: isShared ? textFromTcpAddress(p2p.external ?? reachable(p2p.listen)) : "",
      ...chain?.endorsement,
    },
    directory: `${config.paths.data}/federation`,
  };
}
