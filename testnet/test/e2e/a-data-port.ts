/** The data port in this process, over a cluster of one member in memory. */
import { setImmediate } from "node:timers/promises";
import { createEtcdServer, type EtcdServerOptions } from "@pyralog/node/api/etcd";
import { LoneCluster } from "../kit/lone-cluster.ts";

export interface DataPort {
  readonly backend: LoneCluster;
  readonly port: number;
  /** Each as `level: message`. */
  readonly logged: readonly string[];
  stop(): Promise<void>;
}

export async function aDataPort(
  options: Pick<EtcdServerOptions, "tls" | "hostNames"> = {},
): Promise<DataPort> {
  const backend = new LoneCluster();
  const logged: string[] = [];
  const log = {
    write: (level: string, message: string) => void logged.push(`${level}: ${message}`),
  };
  const server = createEtcdServer({ backend, host: "127.0.0.1", port: 0, log, ...options });
  await server.listen();
  const stop = async (): Promise<void> => {
    backend.stop();
    await server.close();
  };
  return { backend, port: server.address.port, logged, stop };
}

/** Resolves once `/metrics` reports this many watches. */
export async function watchesAre(count: number, { port }: DataPort): Promise<void> {
  for (;;) {
    const metrics = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
    if (metrics.includes(`\netcd_debugging_mvcc_watcher_total ${count}\n`)) return;
    await setImmediate();
  }
}
