/** A query process, as the node sees it. DuckDB's limits are soft, so the node kills it. */
import type { ChildProcess } from "node:child_process";
import type { SqlConfig } from "#config";
import { forkConfined, memoryOf } from "./confinement.ts";
import { sqlLimits } from "./limits.ts";
import type { FromChild, ToChild } from "./messages.ts";
import { memoryExceeded, SqlError } from "./sql-error.ts";

const entry = new URL("./child/main.ts", import.meta.url);

type Turn = Exclude<FromChild, { kind: "memory" }>;

export class QueryProcess {
  /** Resolves when the process is gone, and its memory with it. */
  readonly ended: Promise<void>;
  /** Whose query it ran last. */
  user: string | undefined;
  readonly #child: ChildProcess;
  readonly #settings: SqlConfig;
  readonly #waiting = new Set<(reason: unknown) => void>();
  #timers: readonly NodeJS.Timeout[] = [];
  #answer: ((message: Turn) => void) | undefined;
  #failure: { readonly reason: unknown } | undefined;
  #reportedBytes = 0;

  constructor(settings: SqlConfig) {
    this.#settings = settings;
    this.#child = forkConfined(entry, { args: [String(settings.memoryBytesMax)] });
    this.#child.on("message", (message: FromChild) => this.#hear(message));
    this.ended = new Promise((resolve) => {
      const end = (why: string): void => {
        this.kill(processEnded(why));
        resolve();
      };
      this.#child.once("close", (code, signal) => end(signal ?? `exit code ${code}`));
      this.#child.on("error", (error) => end(error.message));
    });
  }

  get isAlive(): boolean {
    return this.#failure === undefined;
  }

  /** Starts a query's deadline, and the checks of its memory. */
  begin(): void {
    const { timeoutMs } = this.#settings;
    const check = (): void => this.#checkMemory(memoryOf(this.#child, "VmHWM"));
    this.#setTimers([
      setTimeout(() => this.kill(timeExceeded(timeoutMs)), timeoutMs),
      setInterval(check, sqlLimits.memoryCheckMs),
    ]);
  }

  /**
   * Lets the process wait for another query, without keeping the node alive. It ends instead if it
   * has kept memory, which would count against the next query.
   */
  rest(): void {
    if (!this.isAlive) return;
    const { memoryBytesMax } = this.#settings;
    const keptBytes = Math.max(memoryOf(this.#child, "VmRSS"), this.#reportedBytes);
    const isLarge =
      keptBytes > Math.min(sqlLimits.idleBytesMax, 0.75 * memoryBytesMax) ||
      memoryOf(this.#child, "VmHWM") > memoryBytesMax;
    if (isLarge) return this.kill(undefined);
    this.#setTimers([setTimeout(() => this.kill(undefined), sqlLimits.idleMs).unref()]);
    this.#child.unref();
    this.#child.channel?.unref();
  }

  /** Resolves when the pipe has taken the message, which paces the sender. */
  send(message: ToChild): Promise<void> {
    return this.during(
      new Promise((resolve) => {
        if (!this.#child.connected) return;
        // After an error the process ends, and `during` gives the reason.
        this.#child.send(message, (error) => error === null && resolve());
      }),
    );
  }

  async ask(message: ToChild): Promise<Turn> {
    const answer = new Promise<Turn>((resolve) => (this.#answer = resolve));
    await this.send(message);
    return this.during(answer);
  }

  /** The outcome of the work, unless the process is killed first. */
  during<Value>(work: Promise<Value>): Promise<Value> {
    return new Promise((resolve, reject) => {
      if (this.#failure !== undefined) reject(this.#failure.reason);
      this.#waiting.add(reject);
      void work.then(resolve, reject).finally(() => this.#waiting.delete(reject));
    });
  }

  /** All pending and later calls throw the first reason given. */
  kill(reason: unknown): void {
    if (this.#failure !== undefined) return;
    this.#failure = { reason };
    this.#setTimers([]);
    // A caller may wait for `ended`.
    this.#child.ref();
    this.#child.kill("SIGKILL");
    for (const reject of this.#waiting) reject(reason);
  }

  #setTimers(timers: readonly NodeJS.Timeout[]): void {
    for (const timer of this.#timers) clearTimeout(timer);
    this.#timers = timers;
  }

  #hear(message: FromChild): void {
    if (message.kind !== "memory") return this.#answer?.(message);
    this.#reportedBytes = message.bytes;
    this.#checkMemory(message.bytes);
  }

  #checkMemory(bytes: number): void {
    const { memoryBytesMax } = this.#settings;
    if (bytes > memoryBytesMax) this.kill(memoryExceeded(memoryBytesMax));
  }
}

function processEnded(why: string): SqlError {
  return new SqlError(
    "SQL_FAILED",
    `the query's process ended (${why}), most often because the machine is short of memory; ` +
      "try again, read a longer prefix, or lower max_queries under [sql] in config.toml",
  );
}

function timeExceeded(timeoutMs: number): SqlError {
  return new SqlError(
    "SQL_TIMEOUT",
    `the query was stopped after ${timeoutMs / 1000} s; read a longer prefix, simplify the ` +
      "query, or raise timeout under [sql] in config.toml",
  );
}
