/** A local network for a benchmark, started through `npm start`'s entry point. */
import { spawn, type ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

interface LocalNode {
  readonly name: string;
  readonly home: string;
  readonly pid: number;
  /** The process ids of the programs that run beside it. */
  readonly programs?: Readonly<Record<string, number>>;
  readonly rpc: string;
  readonly metrics: string;
  /** `host:port` of the data API. */
  readonly etcd: string;
}

export interface Local {
  readonly chainId: string;
  readonly nodes: readonly LocalNode[];
  /** The mnemonic of a funded account. */
  readonly phrase: string;
  stop(): Promise<void>;
}

interface Ready {
  readonly event: string;
  readonly chainId: string;
  readonly clusters: readonly { readonly nodes: readonly LocalNode[] }[];
  readonly shards?: Ready["clusters"];
  /** Absent without a chain. */
  readonly accounts?: readonly { readonly mnemonic: string }[];
}

export interface Shape {
  readonly basePort: number;
  readonly clusters: number;
  readonly nodes: number;
  /** Further options of `npm start`. */
  readonly flags?: readonly string[];
  /** The clone whose programs run, with its packages installed; this one by default. */
  readonly root?: string;
}

export const ownRoot: string = fileURLToPath(new URL("../../../", import.meta.url));
const shapeDefault: Shape = { basePort: 31_656, clusters: 4, nodes: 1 };

/** Starts a network with a patched genesis, in a temporary folder. */
export async function startLocal(patch: object, shape: Shape = shapeDefault): Promise<Local> {
  const home = mkdtempSync(join(tmpdir(), "pyralog-bench-"));
  const patchPath = join(home, "patch.json");
  writeFileSync(patchPath, JSON.stringify(patch));
  const entry = join(shape.root ?? ownRoot, "testnet/src/main.ts");
  const network = join(home, "network");
  const numbers = {
    "base-port": shape.basePort,
    clusters: shape.clusters,
    nodes: shape.nodes,
  };
  const flags = Object.entries(numbers).flatMap(([name, value]) => [`--${name}`, String(value)]);
  const args = ["--json", "--home", network, ...flags, ...(shape.flags ?? [])];
  const genesis = Object.keys(patch).length === 0 ? [] : ["--genesis", patchPath];
  const child = spawn(process.execPath, [entry, "start", ...args, ...genesis], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const ready = await readyEvent(child);
  return {
    chainId: ready.chainId,
    nodes: [...ready.clusters, ...(ready.shards ?? [])].flatMap(({ nodes }) => nodes),
    phrase: ready.accounts?.[0]?.mnemonic ?? "",
    stop: async () => {
      const ended = new Promise((resolve) => {
        child.once("exit", resolve);
      });
      child.kill("SIGINT");
      await ended;
      rmSync(home, { recursive: true, force: true });
    },
  };
}

async function readyEvent(child: ChildProcess): Promise<Ready> {
  if (child.stdout === null) throw new Error("the network has no output");
  for await (const line of createInterface({ input: child.stdout })) {
    const event: unknown = JSON.parse(line);
    if (isReady(event)) return event;
  }
  throw new Error("the network ended before it was ready");
}

function isReady(event: unknown): event is Ready {
  return typeof event === "object" && event !== null && "event" in event && event.event === "ready";
}
