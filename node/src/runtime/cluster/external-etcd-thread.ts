/**
 * Where an etcd elsewhere keeps the cluster's data: a thread like the one of an own cluster, which
 * enters the node there, and gives out ids if clients are to get any.
 */
import { parentPort, workerData } from "node:worker_threads";
import { assert } from "@pyralog/chain/base";
import { createIdServer } from "#api/etcd";
import { openExternal } from "#cluster/external-etcd";
import { createLog, peerIdFromSecretKey, systemClock, systemTimers } from "#io";
import { listenAt, tlsFrom } from "./listening.ts";
import {
  portableFrom,
  type ClusterCall,
  type ClusterEvent,
  type ClusterOrder,
} from "./thread-messages.ts";

assert(parentPort !== null, "this file is the entry of a thread");
const parent = parentPort;
const tell = (news: ClusterEvent): void => parent.postMessage(news);
// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- our own other half sends it
run(workerData as ClusterOrder).catch((error: unknown) => {
  tell({ kind: "failed", error: portableFrom(error) });
});

async function run(order: ClusterOrder): Promise<void> {
  const { config, etcd: access, moniker, secretKey, address } = order;
  assert(access !== undefined, "it was told where that etcd is");
  const log = createLog(order.log).module("cluster");
  const id = await peerIdFromSecretKey(secretKey);
  const world = { clock: systemClock, timers: systemTimers, log };
  const outside = await openExternal({ access, node: { id, name: moniker, address }, ...world });
  const { idsListen } = config.etcd;
  const server =
    idsListen === undefined
      ? undefined
      : createIdServer({ ids: outside.ids, ...idsListen, ...tlsFrom(config), log });
  if (idsListen !== undefined && server !== undefined) await listenAt(idsListen, server);
  parent.on("message", ({ kind }: ClusterCall) => {
    if (kind === "stop") void stop();
  });
  // They hold keys for as long as the chain decides, which no client of etcd can.
  log.write("info", 'no transactions across clusters: they need cluster.engine = "embedded"');
  tell({ kind: "open" });

  async function stop(): Promise<void> {
    await server?.close();
    outside.close();
    // It ends this thread alone, which the port to the node would keep for ever.
    process.exit();
  }
}
