/** A cluster member without a chain, as a process whose memory and longest turns can be read. */
import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { etcd } from "@pyralog/chain/codec";
import { GrpcClient, GrpcError, statusCode } from "@pyralog/grpc";
import { isPortFree, lastLogLine, logPath, NetworkError, NodeProcess } from "#processes";
import { ScenarioError } from "../scenario-error.ts";
import type { MemoryCap } from "./memory-cap.ts";
import { storeMethods } from "./store-methods.ts";

const program = fileURLToPath(new URL("../../../../node/bin/pyralogd.js", import.meta.url));
const meter = new URL("usage-meter.js", import.meta.url).href;
const pollMs = 25;
/** An hour: calls that read a whole store take minutes. */
const patienceMs = 3_600_000;
const stopMsMax = 60_000;

export const portsPerMember = 3;

export interface Usage {
  readonly atMs: number;
  readonly turnMs: number;
  readonly peakBytes: number;
}

export class DataMember {
  readonly home: string;
  readonly url: string;
  readonly peerAddress: string;
  readonly #port: number;
  readonly #settings: Readonly<Record<string, string>>;
  readonly #environment: Readonly<Record<string, string>>;
  readonly #wrapper: readonly string[];
  readonly #process: NodeProcess;

  /** The meter wakes each thread a hundred times a second, so a benchmark leaves it out. */
  constructor(options: {
    readonly home: string;
    readonly port: number;
    readonly isMetered: boolean;
    /** Shared by the node and the commands on its home. */
    readonly cap?: MemoryCap | undefined;
  }) {
    const { home, port, isMetered, cap } = options;
    this.#wrapper = cap?.wrapper ?? [];
    this.home = home;
    this.#port = port;
    this.url = `http://127.0.0.1:${port}`;
    this.peerAddress = `127.0.0.1:${port + 1}`;
    this.#settings = {
      "cluster.laddr": `tcp://127.0.0.1:${port}`,
      "cluster.peer_laddr": `tcp://${this.peerAddress}`,
      "instrumentation.prometheus_listen_addr": `tcp://127.0.0.1:${port + 2}`,
    };
    this.#environment = isMetered
      ? { NODE_OPTIONS: `--import=${meter}`, USAGE_FILE: `${home}.node` }
      : {};
    const settings = this.#settings;
    this.#process = new NodeProcess({ name: home, home, settings, exited: () => undefined });
  }

  get pid(): number {
    return this.#process.pid ?? 0;
  }

  /** Returns the node id. */
  async init(): Promise<string> {
    const flags = Object.entries(this.#settings).map(([key, value]) => `--${key}=${value}`);
    await this.run(["init", "large", "--mode", "single", ...flags]);
    return this.run(["show-node-id"]);
  }

  /** Runs `pyralogd` on the home, and returns its output. */
  async run(words: readonly string[]): Promise<string> {
    const env = { ...process.env, ...this.#environment, USAGE_FILE: `${this.home}.commands` };
    const [command, ...first] = [...this.#wrapper, process.execPath];
    const args = [...first, program, ...words, "--home", this.home];
    return (await promisify(execFile)(command, args, { env })).stdout.trim();
  }

  async start(settings: Readonly<Record<string, string>> = {}): Promise<void> {
    await refuseTaken({ port: this.#port, count: portsPerMember });
    this.#process.start({ settings, environment: this.#environment, wrapper: this.#wrapper });
  }

  stop(): Promise<void> {
    return this.#process.stop(stopMsMax);
  }

  /** @throws ScenarioError `NODE_ENDED` */
  assertRunning(): void {
    if (this.#process.state !== "exited") return;
    const message = `${this.home} has ended: ${lastLogLine(logPath(this.home))}`;
    throw new ScenarioError({ code: "NODE_ENDED", message });
  }

  served(): Promise<void> {
    return untilServed(this.url, () => this.assertRunning());
  }

  /** The kernel's high-water mark of the node's memory; zero if it is not running on Linux. */
  get peakBytes(): number {
    const path = `/proc/${this.pid}/status`;
    if (this.#process.state === "exited" || !existsSync(path)) return 0;
    return 1024 * Number(/^VmHWM:\s+(\d+) kB/m.exec(readFileSync(path, "utf8"))?.[1] ?? 0);
  }

  /** What the meter has recorded of the node, or of the commands on its home. */
  usage(of: "node" | "commands" = "node"): readonly Usage[] {
    const path = `${this.home}.${of}`;
    const lines = existsSync(path) ? readFileSync(path, "utf8").trim().split("\n") : [];
    return lines.map((line) => {
      const [atMs = 0, turnMs = 0, peakBytes = 0] = line.split(" ").map(Number);
      return { atMs, turnMs, peakBytes };
    });
  }
}

/** The load must never reach another program. @throws NetworkError `PORTS_TAKEN` */
export async function refuseTaken(ports: {
  readonly port: number;
  readonly count: number;
}): Promise<void> {
  for (let { port } = ports; port < ports.port + ports.count; port++) {
    if (await isPortFree(port)) continue;
    const message = `port ${port} is taken; stop what listens there`;
    throw new NetworkError({ code: "PORTS_TAKEN", message });
  }
}

export async function withClient<Value>(
  url: string,
  work: (client: GrpcClient) => Promise<Value>,
): Promise<Value> {
  const client = new GrpcClient({ url, answerMsMax: patienceMs });
  try {
    return await work(client);
  } finally {
    client.close();
  }
}

/** Resolves once a member of ours or of etcd answers a linearizable read. */
export async function untilServed(url: string, assertRunning: () => void): Promise<void> {
  const request = { ...etcd.rangeRequestWire.empty(), key: Uint8Array.of(1) };
  await retried(
    () => withClient(url, (client) => client.call(storeMethods.range, request)),
    assertRunning,
  );
}

/** Repeats a call that the server cannot serve yet, until `check` throws. */
export async function retried<Value>(
  call: () => Promise<Value>,
  check: () => void,
): Promise<Value> {
  for (const endMs = performance.now() + patienceMs; ; await sleep(pollMs)) {
    try {
      return await call();
    } catch (error) {
      if (!isPassing(error) || performance.now() > endMs) throw error;
    }
    check();
  }
}

/** A failed precondition is a learner that has not caught up, or a member that is not heard yet. */
function isPassing(error: unknown): boolean {
  const { unavailable, failedPrecondition, deadlineExceeded } = statusCode;
  const passing: readonly unknown[] = [unavailable, failedPrecondition, deadlineExceeded];
  return error instanceof GrpcError && (error.code === "STOPPED" || passing.includes(error.status));
}
