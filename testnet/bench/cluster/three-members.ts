/** Clusters of three members in their own processes, which a benchmark compares. */
import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { cpuMicrosOf } from "../network/usage.ts";
import { Client } from "./client.ts";

interface Member {
  readonly child: ChildProcess;
  readonly exited: Promise<unknown>;
  readonly port: number;
}

export type Side = readonly Member[];

const program = fileURLToPath(new URL("../../../node/bin/pyralogd.js", import.meta.url));

/** A member has its data port, its peer port and its metrics port in a row. */
export function startSide(
  directory: string,
  side: { readonly port: number; readonly settings: Readonly<Record<string, string>> },
): Side {
  const ports = [0, 10, 20].map((offset) => side.port + offset);
  const words = (port: number): string[] => [program, "--home", join(directory, String(port))];
  const peers = ports.map((port) => {
    const flags = Object.entries({
      ...side.settings,
      mode: "single",
      "cluster.laddr": `tcp://127.0.0.1:${port}`,
      "cluster.peer_laddr": `tcp://127.0.0.1:${port + 1}`,
      "instrumentation.prometheus_listen_addr": `tcp://127.0.0.1:${port + 2}`,
    }).map(([key, value]) => `--${key}=${value}`);
    const made = execFileSync(process.execPath, [...words(port), "init", "--json", ...flags]);
    return `${JSON.parse(String(made)).nodeId}@127.0.0.1:${port + 1}`;
  });
  return ports.map((port) => {
    const start = [...words(port), "start", `--cluster.members=${peers.join()}`];
    const child = spawn(process.execPath, start, { stdio: "ignore" });
    return { child, exited: once(child, "exit"), port };
  });
}

export async function untilReady({ child, port }: Member): Promise<void> {
  while ((await fetch(`http://127.0.0.1:${port}/readyz`).catch(() => undefined))?.ok !== true) {
    if (child.exitCode !== null) throw new Error(`the member of port ${port} does not start`);
    await sleep(200);
  }
}

export async function stopSides(sides: readonly Side[]): Promise<void> {
  for (const { child } of sides.flat()) child.kill();
  await Promise.all(sides.flat().map(({ exited }) => exited));
}

export async function onSide(side: Side, load: (client: Client) => Promise<void>): Promise<void> {
  const client = new Client(side.map(({ port }) => `http://127.0.0.1:${port}`));
  await load(client).finally(() => client.close());
}

/** The node is the launcher's only child. */
export function pidsOf(side: Side): readonly number[] {
  return side.map(({ child: { pid } }) =>
    Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8"), 10),
  );
}

export function microsOf(side: Side): number {
  return pidsOf(side).reduce((sum, pid) => sum + cpuMicrosOf(pid), 0);
}
