import { checkConfig, textFromEndpoints, textFromTcpAddress } from "@pyralog/node/config";

/** Where clients reach the external etcd of a node, if it has one: its data port, or etcd. */
export function outsideEtcdOf({ home }: { readonly home: string }): string | undefined {
  const { engine, etcd } = checkConfig({ home }).config.cluster;
  if (engine !== "etcd") return undefined;
  const { proxyListen } = etcd;
  return proxyListen === undefined ? textFromEndpoints(etcd) : textFromTcpAddress(proxyListen);
}
