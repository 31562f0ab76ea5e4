/** Serves a member's clients, and tells the cluster where this member is reached. */
import { assert } from "@pyralog/chain/base";
import { createEtcdServer, createSqlQueries } from "#api/etcd";
import type { ClusterMember, OwnAddresses } from "#cluster/drivers";
import { isLoopback, tcpAddressFromText, textFromTcpAddress, type ClusterConfig } from "#config";
import { peerIdFromSecretKey } from "#io";
import { clientUrlsOf, hostNamesOf, machineAddress, wildcards } from "./client-urls.ts";
import { listenAt } from "./listening.ts";
import { openPostgres } from "./open-postgres.ts";
import type { ClusterOrder } from "./thread-messages.ts";

type ServerOptions = Parameters<typeof createEtcdServer>[0];

interface Served extends Pick<ServerOptions, "directory" | "log" | "replicator" | "tls"> {
  readonly backend: ClusterMember;
  readonly failed: (error: unknown) => void;
}

/** @throws PortError `LISTEN_FAILED` */
export async function openDataPort(
  order: ClusterOrder,
  { failed, ...served }: Served,
): Promise<{ close(): Promise<void> }> {
  const self = await peerIdFromSecretKey(order.secretKey);
  const config = withOwnName(order.config, self);
  const queries = createSqlQueries(served, order.sql);
  assert(config.listen !== undefined, "a cluster without clients is not started");
  const { host } = config.listen;
  const { standing } = served.backend;
  const hostNames = hostNamesOf(config, self);
  const listen = async (port: number): Promise<ReturnType<typeof createEtcdServer>> => {
    const server = createEtcdServer({ ...served, queries, host, port, hostNames });
    await listenAt({ host, port }, server);
    return server;
  };
  const wasFenced = standing.isFenced;
  const first = await listen(config.listen.port);
  const postgres = await openPostgres(order.sql, { ...served, queries });
  const { port } = first.address;
  const clientUrls = clientUrlsOf(config, { self, host, port });
  served.backend.announce({ name: order.moniker, clientUrls, peer: ownAddresses(config, self) });
  let [current, isClosed] = [Promise.resolve(first), false];
  const endStreams = (): void => {
    if (wasFenced || isClosed) return;
    // Restart the listener to end all watches, so that their clients move to another member.
    current = first.close().then(() => listen(port));
    current.catch(failed);
  };
  void standing.fenced.then(endStreams);
  return {
    close: async () => {
      isClosed = true;
      await Promise.all([(await current).close(), postgres?.close()]);
      await queries.close();
    },
  };
}

/** With a static bootstrap, the node's name is its `bootstrap.address`. */
function withOwnName(config: ClusterConfig, self: string): ClusterConfig {
  const own = tcpAddressFromText(config.bootstrap.address);
  return own.kind === "ok" ? { ...config, members: [{ peerId: self, ...own.value }] } : config;
}

function ownAddresses({ peerListen, members }: ClusterConfig, self: string): OwnAddresses {
  const listed = members.find(
    (one) => one.peerId === self && !wildcards.has(one.host) && !isLoopback(one),
  );
  const host = wildcards.has(peerListen.host)
    ? (listed?.host ?? machineAddress())
    : peerListen.host;
  const reachable = textFromTcpAddress({ host, port: peerListen.port });
  return { listen: textFromTcpAddress(peerListen), reachable };
}
