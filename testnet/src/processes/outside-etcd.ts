import { checkConfig, textFromEndpoints, textFromTcpAddress } from "@pyralog/node/config";

export interface OutsideEtcd {
  /** Where clients connect: the node's data port, or else etcd itself. */
  readonly etcd: string;
  readonly etcdEndpoints: string;
}

/** The external etcd that keeps a node's data, if the settings in its home name one. */
export function outsideEtcdOf({ home }: { readonly home: string }): OutsideEtcd | undefined {
  const { engine, etcd } = checkConfig({ home }).config.cluster;
  if (engine !== "etcd") return undefined;
  const [etcdEndpoints, port] = [textFromEndpoints(etcd), etcd.proxyListen];
  return { etcd: port === undefined ? etcdEndpoints : textFromTcpAddress(port), etcdEndpoints };
}
