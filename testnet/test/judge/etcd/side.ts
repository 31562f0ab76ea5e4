import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  aHome,
  removeHome,
  startLocalNetwork,
  type LocalNetwork,
} from "../../e2e/a-local-network.ts";

/** As the one node of a local network is called. */
const nodeName = "c0n0";

export interface Side {
  readonly name: "original" | "ours";
  /** `host:port` */
  readonly endpoint: string;
  /** Set if its revisions have gaps. */
  readonly revisions?: Revisions;
  stop(): Promise<void>;
}

/** Translates between a side's revisions and etcd's, for the writes before the last `catchUp`. */
export interface Revisions {
  catchUp(): Promise<void>;
  fromEtcd(revision: bigint): bigint;
  toEtcd(revision: bigint): bigint;
}

export interface OurSide extends Side {
  readonly network: LocalNetwork;
}

/** @param more its own options; with a certificate among them clients use https */
export async function startOriginal(
  program: string,
  more: Readonly<Record<string, string>> = {},
): Promise<Side> {
  const home = mkdtempSync(join(tmpdir(), "judge-etcd-"));
  const [client = 0, peer = 0, health = 0] = await freePorts(3);
  const scheme = "cert-file" in more ? "https" : "http";
  const [clientUrl, peerUrl] = [`${scheme}://127.0.0.1:${client}`, `http://127.0.0.1:${peer}`];
  const healthUrl = `http://127.0.0.1:${health}`;
  const options = {
    name: nodeName,
    "data-dir": home,
    "listen-client-urls": clientUrl,
    "advertise-client-urls": clientUrl,
    "listen-peer-urls": peerUrl,
    "initial-advertise-peer-urls": peerUrl,
    "initial-cluster": `${nodeName}=${peerUrl}`,
    "log-level": "error",
    "unsafe-no-fsync": "true",
    "listen-metrics-urls": healthUrl,
    ...more,
  };
  const flags = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
  const child = spawn(program, flags, { stdio: "ignore" });
  const stop = (): Promise<void> =>
    new Promise((resolve) => {
      const end = (): void => {
        rmSync(home, { recursive: true, force: true });
        resolve();
      };
      if (child.exitCode !== null) {
        end();
        return;
      }
      child.once("exit", end);
      child.kill("SIGKILL");
    });
  for (let attempt = 0; attempt < 300 && child.exitCode === null; attempt++) {
    const answered = await fetch(`${healthUrl}/health`).then(
      (response) => response.ok,
      () => false,
    );
    if (answered) return { name: "original", endpoint: `127.0.0.1:${client}`, stop };
    await new Promise((resolve) => {
      setTimeout(resolve, 100);
    });
  }
  await stop();
  throw new Error(`the original does not start (exit ${String(child.exitCode)})`);
}

/** A node of a local network, as `npm start` runs it. */
export async function startOurs({ isCacheTiny = false } = {}): Promise<OurSide> {
  const home = aHome();
  const network = await startLocalNetwork({ home, clusters: 1, isCacheTiny });
  const endpoint = network.ready.clusters[0]?.nodes[0]?.etcd ?? "";
  const stop = async (): Promise<void> => {
    await network.stop();
    removeHome(home);
  };
  return { name: "ours", endpoint, network, stop };
}

/** Held all at once, so that they differ. */
async function freePorts(count: number): Promise<readonly number[]> {
  const servers = Array.from({ length: count }, () => createServer());
  const ports = await Promise.all(servers.map(listening));
  await Promise.all(servers.map(closed));
  return ports;
}

function listening(server: Server): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(0, "127.0.0.1", () => {
      const address = server.address();
      resolve(typeof address === "object" && address !== null ? address.port : 0);
    });
  });
}

function closed(server: Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
  });
}
