/** One node as a child process, which can be started, frozen, killed and awaited. */
import { spawn, type ChildProcess } from "node:child_process";
import { closeSync, mkdirSync, openSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { bundled } from "../../../bin/bundled.js";
import { nodeArguments, nodeEnvironment } from "../../../bin/launch.js";
import { boundLog, logPath } from "./log-file.ts";
import { NetworkError } from "./network-error.ts";

const entry = fileURLToPath(new URL("../../../node/src/main.ts", import.meta.url));

export type NodeState = "running" | "paused" | "exited";

export interface NodeExit {
  readonly name: string;
  readonly code: number | null;
  readonly signal: string | null;
  /** Whether the supervisor asked for the exit. */
  readonly expected: boolean;
  /** The log of a program that runs beside a node. */
  readonly log?: string;
}

export interface NodeProcessOptions {
  readonly name: string;
  readonly home: string;
  /** Settings that win over the home's files, as `{"rpc.laddr": "tcp://…"}`. */
  readonly settings: Readonly<Record<string, string>>;
  readonly exited: (exit: NodeExit) => void;
  /** Funds an address when the node's explorer asks for it. */
  readonly faucet?: ((address: string) => Promise<unknown>) | undefined;
}

/** Overrides for a single run. */
export interface NodeRun {
  /** The file that is run in place of `pyralogd`. */
  readonly entry?: string;
  /** A command that replaces itself with the one that follows it. */
  readonly wrapper?: readonly string[];
  /** Variables beside the inherited ones. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Settings that win over the others. */
  readonly settings?: Readonly<Record<string, string>>;
}

const boundLogMs = 10_000;

export class NodeProcess {
  readonly name: string;
  readonly #options: NodeProcessOptions;
  #child: ChildProcess | undefined;
  #state: NodeState = "exited";
  #stopping = false;
  #lastExit: NodeExit | undefined;
  #thaw: ChildProcess | undefined;
  #bounding: NodeJS.Timeout | undefined;

  constructor(options: NodeProcessOptions) {
    this.name = options.name;
    this.#options = options;
  }

  get state(): NodeState {
    return this.#state;
  }

  get lastExit(): NodeExit | undefined {
    return this.#lastExit;
  }

  get pid(): number | undefined {
    return this.#state === "exited" ? undefined : this.#child?.pid;
  }

  start(run: NodeRun = {}): void {
    if (this.#state !== "exited") throw this.#wrongState("is running already");
    const { home } = this.#options;
    const settings = { ...this.#options.settings, ...run.settings };
    const path = logPath(home);
    mkdirSync(dirname(path), { recursive: true });
    const log = openSync(path, "a");
    const flags = Object.entries(settings).map(([key, value]) => `--${key}=${value}`);
    const file = bundled(run.entry ?? entry);
    const [command, ...words] = [...(run.wrapper ?? []), process.execPath];
    const child = spawn(
      command,
      [...words, ...nodeArguments({ isLasting: true }), file, "start", "--home", home, ...flags],
      { stdio: ["ignore", log, log, "ipc"], env: { ...environment(file), ...run.environment } },
    );
    closeSync(log);
    this.#child = child;
    this.#state = "running";
    this.#stopping = false;
    this.#lastExit = undefined;
    this.#bounding = setInterval(() => boundLog(path), boundLogMs).unref();
    child.on("message", (message) => {
      if (typeof message !== "object" || !("faucet" in message)) return;
      void this.#pay(String(message.faucet)).then((faucetProblem) =>
        // The node may have ended meanwhile.
        child.send({ faucetProblem }, () => undefined),
      );
    });
    child.once("error", () => {
      if (child.pid === undefined) this.#ended(child, { code: null, signal: null });
    });
    child.once("exit", (...[code, signal]) => this.#ended(child, { code, signal }));
  }

  /** Returns an error message, or null on success. */
  async #pay(address: string): Promise<string | null> {
    const { faucet } = this.#options;
    if (faucet === undefined) return "This network has no faucet.";
    return faucet(address).then(
      () => null,
      (error: unknown) => (error instanceof Error ? error.message : String(error)),
    );
  }

  async kill(): Promise<void> {
    await this.#end("SIGKILL");
  }

  /** Asks the process to stop, and kills it after the timeout. */
  async stop(timeoutMs: number): Promise<void> {
    if (this.#state === "exited") return;
    const timer = setTimeout(() => this.#child?.kill("SIGKILL"), timeoutMs);
    this.#melt();
    await this.#end("SIGTERM");
    clearTimeout(timer);
  }

  /** Sends an IPC message, if the process runs. */
  tell(order: object): void {
    // Ignore errors: the process may be exiting.
    if (this.#state !== "exited") this.#child?.send(order, () => undefined);
  }

  pause(): void {
    const { pid } = this;
    if (this.#state !== "running" || pid === undefined) throw this.#wrongState("is not running");
    this.#thaw = thawWithParent(pid);
    this.#child?.kill("SIGSTOP");
    this.#state = "paused";
  }

  resume(): void {
    if (this.#state !== "paused") throw this.#wrongState("is not paused");
    this.#melt();
    this.#state = "running";
  }

  #ended(
    child: ChildProcess,
    how: { readonly code: number | null; readonly signal: string | null },
  ): void {
    if (this.#child !== child || this.#state === "exited") return;
    this.#state = "exited";
    clearInterval(this.#bounding);
    this.#thaw?.stdin?.end();
    this.#thaw = undefined;
    this.#lastExit = { name: this.name, ...how, expected: this.#stopping };
    this.#options.exited(this.#lastExit);
  }

  /** Resumes a frozen process, so that it can handle signals. */
  #melt(): void {
    this.#child?.kill("SIGCONT");
    this.#thaw?.stdin?.end();
    this.#thaw = undefined;
  }

  async #end(signal: "SIGKILL" | "SIGTERM"): Promise<void> {
    const child = this.#child;
    if (this.#state === "exited" || child === undefined) {
      throw this.#wrongState("is not running");
    }
    this.#stopping = true;
    const ended = new Promise<void>((resolve) => {
      child.once("exit", () => resolve());
    });
    child.kill(signal);
    await ended;
  }

  #wrongState(problem: string): NetworkError {
    const { name } = this;
    return new NetworkError({
      code: "NODE_STATE",
      message: `${name} ${problem}; \`npx pyralog-testnet status\` shows how each node is`,
      facts: { node: name, state: this.#state },
    });
  }
}

/**
 * A frozen process cannot notice its parent's death. This helper does, when its input pipe closes,
 * and resumes the process, which then stops by itself.
 */
function thawWithParent(pid: number): ChildProcess {
  const helper = spawn("sh", ["-c", `cat; kill -CONT ${pid}`], {
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
  });
  helper.once("error", () => undefined);
  return helper;
}

function environment(file: string): NodeJS.ProcessEnv {
  const variables = Object.entries(nodeEnvironment({ isLasting: true, file }));
  return Object.fromEntries(variables.filter(([name]) => isInherited(name)));
}

/** The supervisor's `PYRALOG_*` settings must not leak into nodes, except stamps and cache. */
export function isInherited(name: string): boolean {
  const passed = /^PYRALOG_(?:(?:RPC|EXPLORER_FAUCET)_STAMP_|CLUSTER_CACHE_BYTES$)/;
  return passed.test(name) || !/^(?:PYRALOG_|npm_)/.test(name);
}

/** The `pyralogd start` environment variables that are not passed on to local nodes. */
export function variablesDropped(variables: NodeJS.ProcessEnv): readonly string[] {
  const ofOtherPrograms = /^PYRALOG_(?:HOME|KEY|URL|LONG|SEED|VECTORS)$/;
  return Object.keys(variables)
    .filter((name) => name.startsWith("PYRALOG_") && !ofOtherPrograms.test(name))
    .filter((name) => !isInherited(name));
}
