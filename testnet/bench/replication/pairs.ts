/** A source and a copy: two of our clusters, or two etcds with `etcdctl make-mirror`. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { bytesFromText, defined } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { DataNode, replicaMethods } from "@pyralog/sdk/data";
import { controlPath, findEtcd, sendOrder, Session, type OrderFor } from "#processes";
import { startOriginal } from "../cluster/original.ts";
import { Endpoint } from "./endpoint.ts";

export interface Pair {
  readonly source: Endpoint;
  readonly copy: Endpoint;
  /** Nothing is copied between these two calls. */
  hold(): Promise<unknown>;
  release(): Promise<unknown>;
  stop(): Promise<void>;
}

export interface OurPair extends Pair {
  readonly sourcePid: number;
  order(order: OrderFor): Promise<unknown>;
}

export const prefixes = { "active-passive": "/passive/", "active-active": "/active/" } as const;
const [basePort, etcdPort] = [35_656, 35_900];
const [pollMs, calmPolls] = [100, 10];

export async function startOurs(): Promise<OurPair> {
  const home = mkdtempSync(join(tmpdir(), "pyralog-bench-"));
  const shape = { mode: "federated", clusters: 2, reset: false, genesisPatch: undefined } as const;
  const session = await Session.start({ ...shape, home, basePort, exited: () => undefined });
  await session.ready();
  const nodes = session.network().clusters.flatMap((cluster) => cluster.nodes);
  const [first, second] = [defined(nodes[0], "c0 runs"), defined(nodes[1], "c1 runs")];
  await share(first.etcd, "c1");
  await share(second.etcd, "c0");
  await Promise.all([connected(first.etcd), connected(second.etcd)]);
  const [source, copy] = [new Endpoint(first.etcd), new Endpoint(second.etcd)];
  const order = (asked: OrderFor): Promise<unknown> => sendOrder(controlPath(home), asked);
  return {
    source,
    copy,
    order,
    sourcePid: first.pid ?? 0,
    hold: () => order({ order: "partition", node: "", sides: [["c0"], ["c1"]] }),
    release: () => order({ order: "heal", node: "" }),
    async stop() {
      for (const endpoint of [source, copy]) endpoint.close();
      await session.stop();
      rmSync(home, { recursive: true, force: true });
    },
  };
}

async function share(address: string, peer: string): Promise<void> {
  const node = new DataNode(address);
  const { activeActive, activePassive } = etcd.replicaMode;
  for (const [name, prefix] of Object.entries(prefixes)) {
    const mode = name === "active-active" ? activeActive : activePassive;
    const request = { prefix: bytesFromText(prefix), mode, peers: [peer] };
    await node.call(replicaMethods.add, { ...etcd.replicaAddRequestWire.empty(), ...request });
  }
  node.close();
}

/** A new link repairs and then compares digests, which must not fall into a measured backlog. */
async function connected(address: string): Promise<void> {
  const node = new DataNode(address);
  for (let calm = 0; calm < calmPolls; await sleep(pollMs)) {
    const { replicas } = await node.call(replicaMethods.list, etcd.replicaListRequestWire.empty());
    const peers = replicas.flatMap((replica) => replica.peers);
    calm = peers.every(({ state }) => state === "streaming") ? calm + 1 : 0;
  }
  node.close();
}

export async function startMirror(): Promise<Pair> {
  const programs = findEtcd();
  if (programs === undefined)
    throw new Error("etcd is missing: run testnet/tools/install-programs.sh");
  const ports = [etcdPort, etcdPort + 2];
  const stores = await Promise.all(
    ports.map((port) => startOriginal({ program: programs.etcd, basePort: port, members: 1 })),
  );
  const [from = "", to = ""] = ports.map((port) => `127.0.0.1:${port}`);
  const mirror = spawn(programs.etcdctl, [`--endpoints=${from}`, "make-mirror", "--prefix=/", to], {
    stdio: "ignore",
  });
  const [source, copy] = [new Endpoint(from), new Endpoint(to)];
  return {
    source,
    copy,
    hold: () => Promise.resolve(mirror.kill("SIGSTOP")),
    release: () => Promise.resolve(mirror.kill("SIGCONT")),
    async stop() {
      mirror.kill("SIGKILL");
      for (const client of [source, copy, ...stores.map((store) => store.client)]) client.close();
      await Promise.all(stores.map((store) => store.stop()));
    },
  };
}
